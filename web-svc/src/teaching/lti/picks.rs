//! Answers a platform's editor with links to videos (deep linking), and finds the videos that a copied course lacks.
//!
//! A learner needs two things to watch a picked video: its loan to the course, and one launch of its link. The platform never
//! tells that it hides a link, but it launches none that it hides.

use serde_json::{Value, json};
use triton_accounts::{Identity, launches::Launch};
use triton_api::{
    ProblemType,
    rest::{
        loan::NamedVideo,
        lti::{PICKS_MAX, PickedLinks, Picks, route},
    },
};
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::{CollectionRecord, VideoRecord, audience};

use super::{graded_links, platforms, tool_key::ToolKey};
use crate::{
    library::{
        access::{AuthorizedCollection, Manage, Permit},
        collections::loans,
        videos,
    },
    teaching::Teaching,
};

/// The maximum number of videos that an instructor confirms at once. The next launch offers further ones.
const UNCONFIRMED_MAX: usize = 200;

/// Lends the videos to the course, and signs their links. `origin` is the address of this installation.
pub(crate) async fn answer(
    app: &Teaching,
    caller: &Identity,
    launch: &Launch,
    picks: &Picks,
    origin: &str,
) -> Result<PickedLinks, ApiError> {
    let no_editor = || ApiError::new(ProblemType::Conflict, "This launch does not come from the platform's editor.");
    let editor = launch.editor.as_ref().ok_or_else(no_editor)?;
    let course = AuthorizedCollection::<Manage>::of(app, caller.clone(), launch.collection).await?.collection;
    let room = if editor.multiple { PICKS_MAX } else { 1 };
    if picks.videos.len() + usize::from(picks.whole_course) > room {
        return Err(ApiError::new(
            ProblemType::Unprocessable,
            format!("The editor takes at most {room} links at once."),
        ));
    }
    if picks.counts && !editor.can_count {
        return Err(ApiError::new(ProblemType::Unprocessable, "Links in this place cannot count for the gradebook."));
    }
    let url = format!("{origin}{}", route::LAUNCH);
    let link = |title: &str| json!({"type": "ltiResourceLink", "url": url, "title": title, "iframe": {"width": 800, "height": 600}});
    let mut items = Vec::from_iter(picks.whole_course.then(|| link(&course.title)));
    if !picks.videos.is_empty() {
        loans::lend(app, caller, &course, &picks.videos, None).await?;
    }
    if picks.counts {
        graded_links::announce(app, &course, &picks.videos).await?;
    }
    for id in &picks.videos {
        let title = videos::find(app, *id).await?.value.title;
        let mut item = link(&title);
        // A copy of the course changes the id of a link, but keeps these parameters.
        item["custom"] = json!({"video": id, "course": course.id});
        if picks.counts {
            (item["custom"]["counts"], item["lineItem"]) =
                (json!("true"), json!({"scoreMaximum": 100, "label": title}));
            if picks.only_when_finished {
                item["custom"]["only_when_finished"] = json!("true");
            }
        }
        items.push(item);
    }
    let platform = platforms::find(app, launch.platform).await?.value;
    let mut claims = json!({
        "iss": platform.client_id,
        "aud": platform.issuer,
        "nonce": uuid::Uuid::new_v4(),
        "https://purl.imsglobal.org/spec/lti/claim/deployment_id": launch.deployment,
        "https://purl.imsglobal.org/spec/lti/claim/message_type": "LtiDeepLinkingResponse",
        "https://purl.imsglobal.org/spec/lti/claim/version": "1.3.0",
        "https://purl.imsglobal.org/spec/lti-dl/claim/content_items": Value::Array(items),
    });
    if let Some(data) = &editor.data {
        claims["https://purl.imsglobal.org/spec/lti-dl/claim/data"] = data.clone();
    }
    Ok(PickedLinks { return_url: editor.return_url.clone(), jwt: ToolKey::of(app).await?.sign(claims, app.now())? })
}

/// If the course lacks the video of a link: this one, and the others that the learners of the original course could watch.
/// Only those that the caller may lend are listed.
pub(crate) async fn unconfirmed(
    app: &Teaching,
    caller: &Identity,
    launch: &Launch,
    course: &CollectionRecord,
) -> Result<Vec<NamedVideo>, StoreError> {
    let lacks = |video: &VideoRecord| video.collection != Some(course.id) && video.loan_to(course.id).is_none();
    let Some(named) = launch.video else { return Ok(Vec::new()) };
    if app.store.video(named).await?.is_none_or(|video| !lacks(&video.value)) {
        return Ok(Vec::new());
    }
    let (original, mut others) = (launch.picked_in.filter(|id| *id != course.id), Vec::new());
    if let Some(original) = original {
        others = [app.store.videos_lent_to(original).await?, app.store.videos_at_home_in(original).await?].concat();
    }
    let was_shown = |video: &VideoRecord| {
        let admission = original.and_then(|original| audience::of_viewers(video, original));
        video.hand_in.is_none() && admission.is_some_and(|one| one.holds_at(app.now()))
    };
    let mut found = Vec::new();
    for id in std::iter::once(named).chain(others.into_iter().filter(|id| *id != named)) {
        let video = Permit::managed_video(app, caller, id).await?.map(|video| video.value);
        let is_wanted = |video: &VideoRecord| lacks(video) && (id == named || was_shown(video));
        let video = video.filter(|video| is_wanted(video) && loans::check_lendable(video, course.id).is_ok());
        found.extend(video.map(|video| NamedVideo { id, title: Some(video.title) }));
        if found.len() == UNCONFIRMED_MAX {
            break;
        }
    }
    Ok(found)
}
