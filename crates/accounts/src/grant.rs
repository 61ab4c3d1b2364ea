//! Playback grants: permissions that are part of an address.
//!
//! Players send no cookies, and they derive the addresses of segments from that of the manifest. So the address of a
//! restricted video begins with a grant: `/g/{grant}/media/{id}/master.m3u8`. Checking a grant needs no query.
//!
//! A grant is a MAC over the video, an end time and a reason, such as the video's access epoch or a share link.
//! Narrowing the audience raises the epoch, and so does leaving the home. Earlier grants end as soon as this change
//! reaches a web service. The grant of a person also names that person's own epoch, which rises when they lose a group, a course
//! or a role. A grant for a download names a person, whose rights are checked again.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use jiff::Timestamp;
use triton_api::{LinkId, UserId, VideoId};

/// The first segment of addresses with a grant.
pub const PREFIX: &str = "/g/";

/// Grants end at multiples of this time, so that their addresses stay the same and browsers can use their caches.
const PERIOD_SECONDS: u32 = 12 * 60 * 60;
const MAC_BYTES: usize = 16;
/// The length of the longest reason: an access epoch and the id of a person.
const REASON_BYTES_MAX: usize = 4 + 16;
/// A reason with a holder is longer than every reason without one.
const HOLDER_BYTES: usize = 16 + 4;
/// The length of the longest grant: the end, the reason, the holder, and the MAC.
const GRANT_BYTES_MAX: usize = 4 + REASON_BYTES_MAX + HOLDER_BYTES + MAC_BYTES;

/// The content of a grant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Grant {
    pub reason: Reason,
    /// Guests and operators have none. Neither have people while an older process runs, which would refuse the grant.
    pub holder: Option<Holder>,
}

/// The person who has got a grant, with their access epoch at that time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Holder {
    pub id: UserId,
    pub epoch: u32,
}

/// The reason why somebody may play or download a video.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// The person may watch it, as long as the video has this access epoch.
    Epoch(u32),
    /// The person may watch its home, as long as the video and its home have these access epochs. Older versions refuse it.
    Home { epoch: u32, home_epoch: u32 },
    /// The person may watch a borrower, as long as the video, the loan and the borrower have these epochs. The loan's epoch
    /// stands for the collection, whose id may be a secret. Older versions refuse it.
    Loan { epoch: u32, loan_epoch: u32, borrower_epoch: u32 },
    /// The person has a link of the video or of one of its collections, as long as nobody ends it.
    Link(LinkId),
    /// This person may download the original, as long as they still have the right and the video has this access epoch.
    /// For the playback of a video without a home, it counts like `Epoch`.
    Download { person: UserId, epoch: u32 },
}

impl From<Reason> for Grant {
    fn from(reason: Reason) -> Self {
        Self { reason, holder: None }
    }
}

/// Issues and verifies grants. All web services of an installation share the key.
#[derive(Clone)]
pub struct Grants {
    key: [u8; 32],
}

impl Grants {
    pub(crate) fn new(secret: &str) -> Self {
        Self { key: blake3::derive_key("tritontube 2026-12 playback grant", secret.as_bytes()) }
    }

    /// A grant for one video. It is valid for 12 to 24 hours, but not longer than `ends_at`.
    pub fn issue(&self, video: VideoId, grant: impl Into<Grant>, now: Timestamp, ends_at: Option<Timestamp>) -> String {
        let Grant { reason, holder } = grant.into();
        let period_end = (seconds(now) / PERIOD_SECONDS).saturating_add(2).saturating_mul(PERIOD_SECONDS);
        let ends_at = period_end.min(ends_at.map_or(u32::MAX, seconds)).to_be_bytes();
        let mut grant = match reason {
            Reason::Epoch(epoch) => [&ends_at[..], &epoch.to_be_bytes()].concat(),
            Reason::Home { epoch, home_epoch } => [ends_at, epoch.to_be_bytes(), home_epoch.to_be_bytes()].concat(),
            Reason::Loan { epoch, loan_epoch, borrower_epoch } => {
                [ends_at, epoch.to_be_bytes(), loan_epoch.to_be_bytes(), borrower_epoch.to_be_bytes()].concat()
            }
            Reason::Link(link) => [&ends_at[..], link.as_bytes()].concat(),
            Reason::Download { person, epoch } => [&ends_at[..], &epoch.to_be_bytes(), person.as_bytes()].concat(),
        };
        if let Some(Holder { id, epoch }) = holder {
            grant.extend(id.as_bytes().iter().chain(&epoch.to_be_bytes()));
        }
        let mac = self.mac(video, &grant);
        grant.extend_from_slice(&mac);
        URL_SAFE_NO_PAD.encode(grant)
    }

    /// The content of a valid grant for this video. `None` if the grant is wrong or has ended. The caller has to check
    /// that its reason and its holder still count.
    pub fn verify(&self, grant: &str, video: VideoId, now: Timestamp) -> Option<Grant> {
        let mut bytes = [0; GRANT_BYTES_MAX];
        let length = URL_SAFE_NO_PAD.decode_slice(grant, &mut bytes).ok()?;
        let (content, mac) = bytes.get(..length)?.split_last_chunk::<MAC_BYTES>()?;
        let (ends_at, mut reason) = content.split_first_chunk::<4>()?;
        let mut holder = None;
        if reason.len() > REASON_BYTES_MAX {
            let (rest, epoch) = reason.split_last_chunk::<4>()?;
            let (rest, id) = rest.split_last_chunk::<16>()?;
            holder = Some(Holder { id: UserId::from_bytes(*id), epoch: u32::from_be_bytes(*epoch) });
            reason = rest;
        }
        let reason = match reason.len() {
            4 => Reason::Epoch(u32::from_be_bytes(reason.try_into().ok()?)),
            8 => {
                let (epoch, home_epoch) = reason.split_first_chunk::<4>()?;
                Reason::Home {
                    epoch: u32::from_be_bytes(*epoch),
                    home_epoch: u32::from_be_bytes(home_epoch.try_into().ok()?),
                }
            }
            12 => {
                let (&[epoch, loan_epoch, borrower_epoch], _) = reason.as_chunks::<4>() else { return None };
                let [epoch, loan_epoch, borrower_epoch] = [epoch, loan_epoch, borrower_epoch].map(u32::from_be_bytes);
                Reason::Loan { epoch, loan_epoch, borrower_epoch }
            }
            16 => Reason::Link(LinkId::from_bytes(reason.try_into().ok()?)),
            _ => {
                let (epoch, person) = reason.split_first_chunk::<4>()?;
                let person = UserId::from_bytes(person.try_into().ok()?);
                Reason::Download { person, epoch: u32::from_be_bytes(*epoch) }
            }
        };
        let is_authentic = padded(*mac) == padded(self.mac(video, content));
        (is_authentic && seconds(now) < u32::from_be_bytes(*ends_at)).then_some(Grant { reason, holder })
    }

    fn mac(&self, video: VideoId, content: &[u8]) -> [u8; MAC_BYTES] {
        let mut hasher = blake3::Hasher::new_keyed(&self.key);
        hasher.update(video.as_bytes()).update(content);
        let mut mac = [0; MAC_BYTES];
        hasher.finalize_xof().fill(&mut mac);
        mac
    }
}

/// `blake3::Hash` compares in constant time, but only whole hashes.
fn padded(mac: [u8; MAC_BYTES]) -> blake3::Hash {
    let mut whole = [0; 32];
    whole.iter_mut().zip(mac).for_each(|(to, from)| *to = from);
    whole.into()
}

fn seconds(time: Timestamp) -> u32 {
    u32::try_from(time.as_second()).unwrap_or(u32::MAX)
}

/// Splits a path with a grant into the grant and the path without it. Only media, slides and downloads can have a grant.
pub fn split(path: &str) -> Option<(&str, &str)> {
    let rest = path.strip_prefix(PREFIX)?;
    let (grant, path) = rest.split_at_checked(rest.find('/')?)?;
    let is_download = ["/api/v1/videos/", "/api/v1/collections/"].iter().any(|folder| path.starts_with(folder))
        && path.ends_with("/download");
    let is_slides = path.starts_with("/api/v1/videos/") && path.ends_with("/slides");
    (path.starts_with("/media/") || is_download || is_slides).then_some((grant, path))
}

#[cfg(test)]
mod tests {
    use jiff::ToSpan as _;

    use super::*;

    #[test]
    fn grant_is_valid_for_one_video_and_a_limited_time() {
        let (grants, id) = (Grants::new("key"), VideoId::generate());
        let now: Timestamp = "2026-12-19T13:00:00Z".parse().unwrap();
        let epoch = Reason::Epoch(7);
        let grant = grants.issue(id, epoch, now, None);
        assert_eq!(grant.len(), 32);
        assert_eq!(grants.verify(&grant, id, now), Some(epoch.into()));
        assert_eq!(grants.issue(id, epoch, now + 10.hours(), None), grant, "the address stays the same");
        assert_eq!(grants.verify(&grant, id, now + 22.hours()), Some(epoch.into()));
        assert_eq!(grants.verify(&grant, id, now + 23.hours()), None, "it has ended");
        assert_eq!(grants.verify(&grant, VideoId::generate(), now), None);
        assert_eq!(Grants::new("other").verify(&grant, id, now), None);
        for at in 0..grant.len() {
            let mut forged = grant.clone();
            let other = if grant.as_bytes()[at] == b'A' { "B" } else { "A" };
            forged.replace_range(at..=at, other);
            assert_eq!(grants.verify(&forged, id, now), None, "{forged}");
        }
        for bad in ["", "A", &grant[..31], &format!("{grant}A"), &format!("{grant}AAAA"), "ä"] {
            assert_eq!(grants.verify(bad, id, now), None, "{bad}");
        }
    }

    #[test]
    fn every_reason_keeps_its_holder() {
        let (grants, id, person) = (Grants::new("key"), VideoId::generate(), UserId::generate());
        let reasons = [
            Reason::Epoch(1),
            Reason::Home { epoch: 1, home_epoch: 2 },
            Reason::Loan { epoch: 1, loan_epoch: 2, borrower_epoch: 3 },
            Reason::Download { person, epoch: 1 },
        ];
        for reason in reasons {
            for holder in [None, Some(Holder { id: person, epoch: 4 })] {
                let text = grants.issue(id, Grant { reason, holder }, Timestamp::UNIX_EPOCH, None);
                assert_eq!(grants.verify(&text, id, Timestamp::UNIX_EPOCH), Some(Grant { reason, holder }));
            }
        }
    }

    #[test]
    fn grant_ends_with_its_link() {
        let (grants, id, link) = (Grants::new("key"), VideoId::generate(), Reason::Link(LinkId::generate()));
        let now: Timestamp = "2026-12-19T13:00:00Z".parse().unwrap();
        let grant = grants.issue(id, link, now, Some(now + 1.hour()));
        assert_eq!(grants.verify(&grant, id, now + 59.minutes()), Some(link.into()));
        assert_eq!(grants.verify(&grant, id, now + 1.hour()), None);
    }

    #[test]
    fn only_media_and_downloads_have_grants() {
        assert_eq!(split("/g/abc/media/x/master.m3u8"), Some(("abc", "/media/x/master.m3u8")));
        assert_eq!(split("/g/abc/api/v1/videos/x/download"), Some(("abc", "/api/v1/videos/x/download")));
        for path in ["/g/abc/api/v1/videos/x", "/g/abc", "/g/", "/media/x/master.m3u8", "/g/a/g/b/media/x"] {
            assert_eq!(split(path), None, "{path}");
        }
    }
}
