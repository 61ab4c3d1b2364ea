//! Unit tests of `messages::mail::failure`.

use web_svc::messages::mail::failure::{
    FailureKind::{Busy, Deferred, Limit, NeedsOauth, RecipientBusy, RecipientRefused, Rejected, SignIn},
    Step::{Content, Recipient, Sender},
    judge,
};

#[test]
fn only_a_refused_recipient_drops_a_mail() {
    for (step, code, reply, expected) in [
        (Recipient, 550, "No such user", RecipientRefused),
        (Recipient, 550, "5.1.1 <relay.limit@b.example>: Recipient address rejected: unknown", RecipientRefused),
        (Recipient, 550, "5.1.1 <a@b.example>: User unknown in relay recipient table", RecipientRefused),
        (Recipient, 550, "5.4.1 Recipient address rejected: Access denied", RecipientRefused),
        (Recipient, 552, "5.2.2 The mailbox is over quota", RecipientRefused),
        (Recipient, 550, "Mailbox quota exceeded", RecipientRefused),
        (Recipient, 554, "5.7.1 Recipient address rejected: over quota", RecipientRefused),
        (Recipient, 451, "4.7.1 Greylisted, try again later", RecipientBusy),
        (Recipient, 452, "4.2.2 The mailbox is over quota", RecipientBusy),
        (Recipient, 450, "4.7.1 Error: too much mail, quota exceeded", Busy),
        (Recipient, 421, "4.7.0 Closing the connection", Busy),
        (Recipient, 554, "5.7.1 <a@b.example>: Relay access denied", Rejected),
        (Recipient, 553, "<tube@b.example>: Sender address rejected: not owned by user", Rejected),
        (Recipient, 550, "5.1.0 <tube@b.example>: Sender address rejected: User unknown", Rejected),
        (Recipient, 550, "5.1.8 Access denied", Rejected),
        (Recipient, 550, "Mailbox unavailable. Try again later", Rejected),
        (Recipient, 550, "5.4.5 Daily maximum reached", Limit),
        (Sender, 550, "5.4.5 Daily user sending limit exceeded", Limit),
        (Sender, 550, "No such user", Rejected),
        (Sender, 530, "5.7.0 Must issue a STARTTLS command first", SignIn),
        (Sender, 550, "5.7.30 Not supported for Client Submission", NeedsOauth),
        (Content, 554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", Limit),
        (Content, 554, "5.2.0 STOREDRV.Submission.Exception:OutboundSpamException", Limit),
        (Content, 552, "5.3.4 Message size exceeds fixed limit", Rejected),
        (Content, 451, "4.7.1 Try again later", Deferred),
        (Content, 554, "5.2.2 mailbox full", Limit),
        (Content, 554, "5.2.252 SendAsDenied", Rejected),
        (Content, 452, "4.4.5 Maximum number of messages per session exceeded", Busy),
    ] {
        assert_eq!(judge(step, code, reply), expected, "{code} {reply}");
    }
}
