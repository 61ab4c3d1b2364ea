//! The slices of a run on their way to the storage. The encoder reads them from here, so neither waits for the other.

use std::{collections::VecDeque, time::Duration};

use bytes::Bytes;
use tokio::{sync::watch, time::Instant};

/// The sender has to wait if this much is not stored yet.
const WAITING_BYTES_MAX: usize = 64 << 20;
const WAITING_SLICES_MAX: usize = 150;

pub(super) struct Tape(watch::Sender<State>);

#[derive(Default)]
struct State {
    /// The number of slices in the storage, including those of earlier runs.
    stored: u32,
    waiting: VecDeque<Bytes>,
    open: Vec<u8>,
    is_finished: bool,
    arrived_at: Option<Instant>,
}

/// The answer to a reader.
pub(super) enum Reading {
    /// The slice is only in the storage.
    Stored,
    /// The rest of the slice.
    Rest(Bytes),
    /// More will follow in this slice.
    Part(Bytes),
    Finished,
}

impl Tape {
    pub(super) fn new(stored: u32) -> Self {
        Self(watch::Sender::new(State { stored, arrived_at: Some(Instant::now()), ..State::default() }))
    }

    /// Appends to the open slice, and returns its length.
    pub(super) fn append(&self, write: impl FnOnce(&mut Vec<u8>)) -> usize {
        self.0.send_modify(|state| {
            write(&mut state.open);
            state.arrived_at = Some(Instant::now());
        });
        self.0.borrow().open.len()
    }

    /// Closes the open slice, and returns its length.
    pub(super) fn close_slice(&self) -> usize {
        let len = self.0.borrow().open.len();
        if len > 0 {
            self.0.send_modify(|state| state.waiting.push_back(std::mem::take(&mut state.open).into()));
        }
        len
    }

    pub(super) fn finish(&self) {
        self.0.send_modify(|state| state.is_finished = true);
    }

    pub(super) fn is_finished(&self) -> bool {
        self.0.borrow().is_finished
    }

    pub(super) fn stored(&self) -> u32 {
        self.0.borrow().stored
    }

    /// The time since anything has arrived.
    pub(super) fn silence(&self) -> Duration {
        self.0.borrow().arrived_at.map_or(Duration::ZERO, |at| at.elapsed())
    }

    /// The number of slices that wait for the storage.
    pub(super) fn waiting(&self) -> usize {
        self.0.borrow().waiting.len()
    }

    /// Notes that the next slice is in the storage.
    pub(super) fn advance(&self) {
        self.0.send_modify(|state| {
            // A browser's slices go to the storage directly.
            if state.waiting.pop_front().is_none() {
                state.arrived_at = Some(Instant::now());
            }
            state.stored += 1;
        });
    }

    /// Waits until the queue has room.
    pub(super) async fn room(&self) {
        let has_room = |waiting: &VecDeque<Bytes>| {
            waiting.len() < WAITING_SLICES_MAX && waiting.iter().map(Bytes::len).sum::<usize>() < WAITING_BYTES_MAX
        };
        self.when(|state| has_room(&state.waiting).then_some(())).await;
    }

    /// The next slice to store, with its number. `None` after the last one.
    pub(super) async fn next_to_store(&self) -> Option<(u32, Bytes)> {
        let next = |state: &State| state.waiting.front().map(|slice| (state.stored, slice.clone()));
        self.when(|state| (state.is_finished || !state.waiting.is_empty()).then(|| next(state))).await
    }

    /// Waits until more than `count` slices are stored. Returns false if that will never be.
    pub(super) async fn exceeds(&self, count: u32) -> bool {
        let is_final = |state: &State| state.is_finished && state.waiting.is_empty();
        self.when(|state| (state.stored > count || is_final(state)).then_some(state.stored > count)).await
    }

    /// Waits for the bytes of a slice from `offset` on.
    pub(super) async fn read(&self, number: u32, offset: usize) -> Reading {
        self.when(|state| {
            let Some(position) = number.checked_sub(state.stored) else { return Some(Reading::Stored) };
            match state.waiting.get(position as usize) {
                Some(slice) => Some(Reading::Rest(slice.slice(offset..))),
                None if state.open.len() > offset => Some(Reading::Part(Bytes::copy_from_slice(&state.open[offset..]))),
                None => state.is_finished.then_some(Reading::Finished),
            }
        })
        .await
    }

    async fn when<T>(&self, answer: impl Fn(&State) -> Option<T>) -> T {
        let mut changes = self.0.subscribe();
        loop {
            if let Some(answer) = answer(&changes.borrow_and_update()) {
                return answer;
            }
            // The sender lives as long as `self`.
            changes.changed().await.ok();
        }
    }
}
