//! A loan lasts as long as its lender manages both the video and the borrowing collection.
//!
//! Lists and players do not look at the lender. So the change that takes a right is followed by commits that end the
//! loans, and the janitor finishes this after a crash.
//!
//! While videos and collections change hands, neither their owner nor the heir has that right. So loans stay during a handover.

use triton_api::{CollectionId, UserId, VideoId};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, decide},
    store::{AlikeLoans, LoanScope, StoreError},
};
use triton_records::{CollectionRecord, NoticeEntry, VideoRecord};

use crate::{Accounts, Identity, may_lend};

/// The maximum number of videos in one change.
const VIDEOS_PER_CHANGE: usize = 100;
/// A change takes no further videos above this size, so that a large one still fits.
const FULL_CHANGE_BYTES: usize = 256 * 1024;

impl Accounts {
    /// Applies `edit` to the videos that exist, in few commits. Returns those that have changed.
    pub async fn edit_loans(
        &self,
        ids: &[VideoId],
        edit: impl Fn(&mut VideoRecord) -> Result<(), ApiError> + Sync,
    ) -> Result<Vec<VideoId>, ApiError> {
        self.edit_loans_with_notices(ids, |video| edit(video).map(|()| Vec::new())).await
    }

    /// Like [`Self::edit_loans`], and commits the notices that `edit` returns.
    pub async fn edit_loans_with_notices(
        &self,
        ids: &[VideoId],
        edit: impl Fn(&mut VideoRecord) -> Result<Vec<NoticeEntry>, ApiError> + Sync,
    ) -> Result<Vec<VideoId>, ApiError> {
        let (mut rest, mut changed) = (ids, Vec::new());
        while !rest.is_empty() {
            let (count, some) = decide(self.journal(), || self.edit_first(rest, &edit)).await?;
            changed.extend(some);
            rest = rest.get(count..).unwrap_or_default();
        }
        Ok(changed)
    }

    /// Ends the loans of these videos to a collection. Returns the videos that had one.
    pub async fn end_loans(&self, ids: &[VideoId], collection: CollectionId) -> Result<Vec<VideoId>, ApiError> {
        let end = |video: &mut VideoRecord| {
            video.loans.retain(|loan| loan.collection != collection);
            Ok(())
        };
        self.edit_loans(ids, end).await
    }

    /// Ends the chosen loans if their lender has lost the right, or their collection was deleted.
    pub async fn end_unentitled_loans(&self, scope: LoanScope) -> Result<(), ApiError> {
        for loans in self.store().loans(scope).await? {
            let Some(video) = self.sample_of(&loans).await? else { continue };
            let home = self.store().home_of(&video).await?;
            if self.has_lapsed(loans.collection, loans.lender, &video, home.as_ref()).await? {
                self.end_alike(&loans).await?;
            }
        }
        Ok(())
    }

    /// Returns true if `identity` could make these loans now.
    pub async fn could_lend(&self, identity: &Identity, loans: &AlikeLoans) -> Result<bool, StoreError> {
        let borrower = self.store().collection(loans.collection).await?;
        let Some((video, borrower)) = self.sample_of(loans).await?.zip(borrower) else { return Ok(false) };
        Ok(may_lend(identity, &video, self.store().home_of(&video).await?.as_ref(), &borrower.value, self.now()))
    }

    /// One of the videos.
    pub async fn sample_of(&self, loans: &AlikeLoans) -> Result<Option<VideoRecord>, StoreError> {
        for id in &loans.videos {
            if let Some(video) = self.store().video(*id).await? {
                return Ok(Some(video.value));
            }
        }
        Ok(None)
    }

    pub(crate) async fn end_loans_by(&self, lender: UserId) -> Result<(), ApiError> {
        for loans in self.store().loans(LoanScope::By(lender)).await? {
            self.end_alike(&loans).await?;
        }
        Ok(())
    }

    /// Removes the lapsed loans from a video's record. The caller commits the record.
    pub(crate) async fn drop_lapsed_loans(
        &self,
        video: &mut VideoRecord,
        home: Option<&CollectionRecord>,
    ) -> Result<(), StoreError> {
        for loan in std::mem::take(&mut video.loans) {
            if !self.has_lapsed(loan.collection, loan.lender, video, home).await? {
                video.loans.push(loan);
            }
        }
        Ok(())
    }

    async fn has_lapsed(
        &self,
        collection: CollectionId,
        lender: Option<UserId>,
        video: &VideoRecord,
        home: Option<&CollectionRecord>,
    ) -> Result<bool, StoreError> {
        match self.store().collection(collection).await {
            Ok(Some(borrower)) => {
                let lacks_right = self
                    .lacks_right(lender, |lender| may_lend(lender, video, home, &borrower.value, self.now()))
                    .await?;
                // The mark is read last, because it is written before the first right changes.
                let Some(lender) = lender.filter(|_| lacks_right) else { return Ok(false) };
                Ok(!self.store().is_leaving(lender).await?)
            }
            Ok(None) => Ok(true),
            // A newer version decides about it.
            Err(StoreError::Decode { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// A loan that has got another lender in the meantime stays.
    async fn end_alike(&self, loans: &AlikeLoans) -> Result<(), ApiError> {
        let end = |video: &mut VideoRecord| {
            video.loans.retain(|loan| (loan.collection, loan.lender) != (loans.collection, loans.lender));
            Ok(())
        };
        self.edit_loans(&loans.videos, end).await.map(drop)
    }

    /// The change of as many videos as fit into one, with their number and those among them that change.
    async fn edit_first(
        &self,
        ids: &[VideoId],
        edit: impl Fn(&mut VideoRecord) -> Result<Vec<NoticeEntry>, ApiError>,
    ) -> Result<((usize, Vec<VideoId>), Option<Change>), ApiError> {
        let mut notices = Vec::new();
        let mut change = Change::new();
        let mut changed = Vec::new();
        let mut count = 0;
        while let Some(id) =
            ids.get(count).filter(|_| count < VIDEOS_PER_CHANGE && change.len_bytes() < FULL_CHANGE_BYTES)
        {
            count += 1;
            let Some(before) = self.store().video(*id).await? else { continue };
            let mut video = before.value.clone();
            notices.extend(edit(&mut video)?);
            if video.loans != before.value.loans {
                change = change.put_video(self.store(), &before, &mut video).await?;
                changed.push(*id);
            }
        }
        let change = (!changed.is_empty()).then_some(change.with_notices(notices, self.now())?);
        Ok(((count, changed), change))
    }
}
