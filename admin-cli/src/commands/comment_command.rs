//! `tritonctl comment`.

use clap::{ArgGroup, Args, Subcommand};
use triton_api::{
    CollectionId, CommentId, Page, VideoId,
    rest::comment::{
        Comment, CommentPage, CommentPatch, CommentQuery, DiscussionPatch, NewComment, OpenQuestion, QuestionQuery,
    },
};

use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, clock},
    table,
};

#[derive(Debug, Subcommand)]
pub(crate) enum CommentCommand {
    /// List the threads of a discussion: pinned ones first, then the newest
    List {
        #[command(flatten)]
        discussion: ChosenDiscussion,
        /// List all threads, not only the first 100
        #[arg(long)]
        all: bool,
    },
    /// Write a comment or a reply
    Add {
        #[command(flatten)]
        discussion: ChosenDiscussion,
        /// The text
        text: String,
        /// The moment, such as 12:30
        #[arg(long, value_name = "TIME", value_parser = quantities::position_ms)]
        at: Option<u64>,
        /// The first comment of the thread
        #[arg(long, value_name = "ID", conflicts_with = "at", value_parser = quantities::id::<CommentId>)]
        reply_to: Option<CommentId>,
        /// Only you and the managers read it, and the sender if it is feedback on a hand-in
        #[arg(long)]
        private: bool,
    },
    /// Change your text, pin a thread, or mark it as answered
    #[command(group(ArgGroup::new("change").required(true).multiple(true).args(["text", "pinned", "answered"])))]
    Edit {
        #[command(flatten)]
        comment: ChosenComment,
        /// The new text
        #[arg(long)]
        text: Option<String>,
        /// With `on`, the thread comes first
        #[arg(long, value_parser = ["on", "off"], value_name = "STATE")]
        pinned: Option<String>,
        /// With `on`, the thread leaves the list of open questions
        #[arg(long, value_parser = ["on", "off"], value_name = "STATE")]
        answered: Option<String>,
    },
    /// Delete a comment with its replies
    Delete(ChosenComment),
    /// Let only managers write in a discussion
    Close(ChosenDiscussion),
    /// Open a closed discussion again
    Open(ChosenDiscussion),
    /// List the questions that wait for your answer
    Questions {
        /// Only those in this collection
        #[arg(long, value_name = "ID", value_parser = quantities::id::<CollectionId>)]
        collection: Option<CollectionId>,
        /// List all questions, not only the newest 50
        #[arg(long)]
        all: bool,
    },
}

#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct ChosenDiscussion {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    video: VideoId,
    /// The collection whose discussion you mean [default: the video's home]
    #[arg(long, value_name = "ID", value_parser = quantities::id::<CollectionId>)]
    collection: Option<CollectionId>,
    /// The discussion of the video's own audience
    #[arg(long, conflicts_with = "collection")]
    own: bool,
}

#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct ChosenComment {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    video: VideoId,
    /// The comment
    #[arg(value_parser = quantities::id::<CommentId>)]
    id: CommentId,
}

pub(crate) async fn run(session: &Session, command: CommentCommand) -> Result<(), Failure> {
    let (client, output) = (&session.client, session.output);
    let show = |comment: Comment| output.show(&comment, |comment| render(std::slice::from_ref(comment)));
    match command {
        CommentCommand::List { discussion, all } => list(session, discussion, all).await,
        CommentCommand::Add {
            discussion: ChosenDiscussion { video, collection, own },
            text,
            at,
            reply_to,
            private,
        } => show(
            client
                .add_comment(video, &NewComment { text, at_ms: at, reply_to, collection, own, private, public: false })
                .await?,
        ),
        CommentCommand::Edit { comment, text, pinned, answered } => {
            let [pinned, answered] = [pinned, answered].map(|state| state.map(|state| state == "on"));
            show(client.edit_comment(comment.video, comment.id, &CommentPatch { text, pinned, answered }).await?)
        }
        CommentCommand::Delete(ChosenComment { video, id }) => {
            client.delete_comment(video, id).await?;
            output.show(&serde_json::json!({"deleted": id}), |_| format!("Deleted the comment {id}."))
        }
        CommentCommand::Close(discussion) => set_closed(session, discussion, true).await,
        CommentCommand::Open(discussion) => set_closed(session, discussion, false).await,
        CommentCommand::Questions { collection, all } => {
            let first = client.open_questions(&QuestionQuery { collection, cursor: None }).await?;
            let next = async |cursor: String| {
                client.open_questions(&QuestionQuery { collection, cursor: cursor.parse().ok() }).await
            };
            output.show_pages(first, all, next, render_questions).await
        }
    }
}

async fn list(session: &Session, discussion: ChosenDiscussion, all: bool) -> Result<(), Failure> {
    let ChosenDiscussion { video, collection, own } = discussion;
    let query = |cursor| CommentQuery { collection, own, cursor, limit: Some(100), comment: None };
    let threads = |page: CommentPage| Page { items: page.items, next_cursor: page.next_cursor };
    let first = session.client.comments(video, &query(None)).await?;
    if !first.discussion.enabled {
        session.output.note("Comments are off here. `--comments on` of `video edit` or `collection edit` allows them.");
    }
    let next = async |cursor: String| session.client.comments(video, &query(Some(cursor))).await.map(threads);
    session.output.show_pages(threads(first), all, next, |page| render(&page.items)).await
}

async fn set_closed(session: &Session, discussion: ChosenDiscussion, closed: bool) -> Result<(), Failure> {
    let ChosenDiscussion { video, collection, own } = discussion;
    let page = session.client.edit_discussion(video, &DiscussionPatch { collection, own, closed }).await?;
    session.output.show(&page, |page| format!("The discussion is {}.", if page.closed { "closed" } else { "open" }))
}

fn render(threads: &[Comment]) -> String {
    let mut rows = table::with_headings(&["ID", ">AT", "AUTHOR", "STATE", "~TEXT"]);
    for comment in threads.iter().flat_map(|thread| std::iter::once(thread).chain(&thread.replies)) {
        let marks = [
            (comment.reply_to.is_some(), "reply"),
            (comment.pinned, "pinned"),
            (comment.answered, "answered"),
            (comment.private, "private"),
            (comment.hidden, "hidden"),
        ];
        let state: Vec<&str> = marks.into_iter().filter_map(|(is_set, name)| is_set.then_some(name)).collect();
        let at = comment.at_ms.map_or_default(clock);
        table::add(
            &mut rows,
            [comment.id.to_string(), at, comment.author.clone(), state.join(", "), one_line(comment)],
        );
    }
    table::render(&rows, "There are no comments.")
}

fn render_questions(page: &Page<OpenQuestion>) -> String {
    let mut rows = table::with_headings(&["VIDEO", "COMMENT", "~TITLE", "AUTHOR", "~TEXT"]);
    for OpenQuestion { video_id, video_title, comment, .. } in &page.items {
        let (video, id) = (video_id.to_string(), comment.id.to_string());
        table::add(&mut rows, [video, id, video_title.clone(), comment.author.clone(), one_line(comment)]);
    }
    table::render(&rows, "No question waits for an answer.")
}

fn one_line(comment: &Comment) -> String {
    comment.text.replace('\n', " / ").replace('\t', " ")
}
