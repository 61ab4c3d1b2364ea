//! Searches in titles, descriptions and in what was said.

use axum::extract::State;
use triton_accounts::{Identity, list_viewer};
use triton_api::{
    CollectionId, Page, VideoId,
    rest::viewing::{
        FoundVideo, Matching, QUESTION_CHARS_MAX, SENTENCES_MAX, SearchQuery, Sentence, SentenceSource, route,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
    routes,
};
use triton_metadata::store::{
    EntryListing, ListViewer,
    caption_index::{FoundPlace, RankedRequest, RankedVideo, SearchRequest},
};
use triton_records::VideoRecord;
use utoipa_axum::router::OpenApiRouter;

use crate::{
    base::http::cursors::{cursor, fields, invalid_cursor},
    library::{
        Library,
        access::{AuthorizedCollection, Watch, view_through, visible_video},
        collections::entries,
        videos::{routes::video_list::page_limit, slides::picture_url},
    },
};

pub(crate) fn routes() -> OpenApiRouter<Library> {
    OpenApiRouter::new().routes(routes!(search))
}

/// Sentences per video if the request sets no number.
const SENTENCES_DEFAULT: u32 = 3;

/// Search in titles, descriptions, tags, speech and slides.
#[utoipa::path(
    get, path = route::SEARCH, tag = "videos", operation_id = "search", params(SearchQuery),
    responses(
        (status = 200, description = "A page of videos.", body = Page<FoundVideo>),
        (status = 404, description = "The collection does not exist."),
    )
)]
async fn search(
    State(app): State<Library>,
    caller: Identity,
    Query(query): Query<SearchQuery>,
) -> Result<Json<Page<FoundVideo>>, ApiError> {
    let limit = page_limit(query.limit)?;
    let sentences = query.sentences.unwrap_or(SENTENCES_DEFAULT);
    if sentences > SENTENCES_MAX {
        let detail = format!("The number of sentences is {sentences}, but it must be from 0 to {SENTENCES_MAX}.");
        return Err(ApiError::bad_request(detail));
    }
    if query.matching == Some(Matching::Best) {
        return ranked(&app, &caller, query, limit as usize, sentences as usize).await.map(Json);
    }
    let after = query.cursor.as_deref().map(|cursor| place(cursor).ok_or_else(invalid_cursor)).transpose()?;
    let (found, next_cursor) = match query.video {
        Some(id) => (in_video(&app, &caller, &query.q, id).await?.into_iter().collect(), None),
        None => page(&app, viewer(&app, &caller, query.collection).await?, &query.q, after, limit).await?,
    };
    let mut items = Vec::with_capacity(found.len());
    for (video, matching) in found {
        items.push(FoundVideo {
            video: view_through(&app, &caller, &video, &app.store.collections_of(&video).await?, query.collection)
                .await?,
            matches: u32::try_from(matching.len()).unwrap_or(SENTENCES_MAX),
            match_times_ms: matching.iter().map(|sentence| sentence.start_ms).collect(),
            sentences: best(matching, &query.q, sentences as usize),
            matched_words: Vec::new(),
            is_partial: false,
        });
    }
    Ok(Json(Page { items, next_cursor }))
}

/// Answers a search with `match=best`.
async fn ranked(
    app: &Library,
    caller: &Identity,
    query: SearchQuery,
    limit: usize,
    sentences: usize,
) -> Result<Page<FoundVideo>, ApiError> {
    let SearchQuery { q: question, recorded_from, recorded_before, time_zone, collection, .. } = query;
    let chars = question.chars().count();
    if chars > QUESTION_CHARS_MAX {
        let detail = format!("The search has {chars} characters. Shorten it to at most {QUESTION_CHARS_MAX}.");
        return Err(ApiError::bad_request(detail));
    }
    let skipped = |cursor: &str| fields(cursor).and_then(|[count]| count.parse().ok()).ok_or_else(invalid_cursor);
    let skip = query.cursor.as_deref().map_or(Ok(0), skipped)?;
    let viewer = match query.video {
        Some(id) => ListViewer::Chosen(visible_video(app, caller, id).await?.iter().map(|video| video.id).collect()),
        None => viewer(app, caller, collection).await?,
    };
    let request = RankedRequest {
        question,
        viewer,
        recorded_from,
        recorded_before,
        time_zone,
        skip,
        limit: limit + 1,
        sentences,
    };
    let mut found = app.captions.best(request).await?;
    found.retain(|one| query.video.is_none() || !one.match_times_ms.is_empty());
    let next_cursor = (found.len() > limit).then(|| cursor(&[(skip + limit).to_string()]));
    let mut items = Vec::with_capacity(limit);
    for ranked in found.into_iter().take(limit) {
        let RankedVideo { video: record, mut sentences, match_times_ms, matched_words, is_partial } = ranked;
        let video = view_through(app, caller, &record, &app.store.collections_of(&record).await?, collection).await?;
        for slide in sentences.iter_mut().filter(|one| one.source == Some(SentenceSource::Slide)) {
            slide.picture = picture_url(&record, &video, slide.start_ms);
        }
        let matches = u32::try_from(match_times_ms.len()).unwrap_or(SENTENCES_MAX);
        items.push(FoundVideo { video, matches, sentences, match_times_ms, matched_words, is_partial });
    }
    Ok(Page { items, next_cursor })
}

/// The videos to search: those that the caller finds in a collection, or else everywhere.
async fn viewer(app: &Library, caller: &Identity, collection: Option<CollectionId>) -> Result<ListViewer, ApiError> {
    let Some(id) = collection else { return Ok(list_viewer(caller, true)) };
    let collection = AuthorizedCollection::<Watch>::of(app, caller.clone(), id).await?.collection;
    let videos = entries::listed(app, caller, &collection, EntryListing::default()).await?;
    Ok(ListViewer::Chosen(videos.iter().map(|video| video.id).collect()))
}

/// The videos that match with their matching sentences, and the cursor of the next page.
async fn page(
    app: &Library,
    viewer: ListViewer,
    words: &str,
    after: Option<FoundPlace>,
    limit: u32,
) -> Result<(Vec<(VideoRecord, Vec<Sentence>)>, Option<String>), ApiError> {
    // Ask for one more entry than needed, to find out if there is a next page.
    let request = SearchRequest { words: words.to_owned(), viewer, after, limit: limit + 1 };
    let mut found = app.captions.search(&request).await?;
    let more = found.len() > limit as usize;
    found.truncate(limit as usize);
    let next_cursor = found.last().filter(|_| more).map(|last| {
        let FoundPlace { rank, matches, created_ms, id } = &last.place;
        cursor(&[rank.to_string(), matches.to_string(), created_ms.to_string(), id.clone()])
    });
    Ok((found.into_iter().map(|found| (found.video, found.sentences)).collect(), next_cursor))
}

/// The matching sentences of one video, if there are any and the caller may watch it. People with its address can
/// search an unlisted video.
async fn in_video(
    app: &Library,
    caller: &Identity,
    words: &str,
    id: VideoId,
) -> Result<Option<(VideoRecord, Vec<Sentence>)>, ApiError> {
    let Some(video) = visible_video(app, caller, id).await? else { return Ok(None) };
    let sentences = app.captions.sentences(words, &[id]).await?.remove(&id);
    Ok(sentences.map(|sentences| (video, sentences)))
}

/// Chooses some sentences: first those that contain the text as it was typed, then the earliest ones.
pub fn best(sentences: Vec<Sentence>, words: &str, count: usize) -> Vec<Sentence> {
    let words = words.trim().to_lowercase();
    let mut ranked: Vec<(bool, usize, Sentence)> = sentences
        .into_iter()
        .enumerate()
        .map(|(number, sentence)| (!sentence.text.to_lowercase().contains(&words), number, sentence))
        .collect();
    ranked.sort_by_key(|(is_scattered, number, _)| (*is_scattered, *number));
    ranked.truncate(count);
    ranked.sort_by_key(|(_, number, _)| *number);
    ranked.into_iter().map(|(_, _, sentence)| sentence).collect()
}

pub fn place(cursor: &str) -> Option<FoundPlace> {
    let [rank, matches, created_ms, id] = fields(cursor)?;
    Some(FoundPlace {
        rank: rank.parse().ok()?,
        matches: matches.parse().ok()?,
        created_ms: created_ms.parse().ok()?,
        id,
    })
}
