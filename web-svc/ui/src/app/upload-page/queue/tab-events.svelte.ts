/** Connects the queue to the tab, the session and the top bar, for as long as the tab lives. */

import { untrack } from 'svelte';
import { knownVideos } from '../../../api/known-records';
import { connection } from '../../../api/offline/connection.svelte';
import { isOwnerSignedIn } from '../../../api/offline/kept-work';
import { session } from '../../../api/session.svelte';
import { toaster } from '../../../utilities/toast.svelte';
import { answerOtherTabs } from '../../../video/file-sender/unfinished-uploads';
import { uploadStatus } from '../../../video/file-sender/upload-status.svelte';
import { keepScreenOn } from '../../../video/file-sender/wake-lock';
import { OWN_LIST } from './saved-list';
import type { UploadQueue } from '../upload-queue.svelte';

export function connectToTab(queue: UploadQueue): void {
  answerOtherTabs(() => [OWN_LIST, ...queue.items.flatMap((item) => item.id ?? [])]);
  knownVideos.follow((video) => {
    for (const item of queue.items.filter(({ id }) => id === video.id)) {
      item.latest = video;
      item.draft.follow(video);
      if (item.video && !item.isDiscarded && !video.deleted_at) item.video = video;
    }
  });
  connection.whenBack(() => queue.begun.forEach((item) => item.reconnect()));
  // Phones end hidden tabs without a further event.
  addEventListener('visibilitychange', () => queue.save());
  addEventListener('pagehide', () => {
    // It is too late to undo, so cancelled uploads can be deleted.
    toaster.hide();
    queue.save();
  });
  addEventListener('beforeunload', (event) => {
    if (queue.items.some((item) => (item.video || item.isUnfinished) && item.id && !item.draft.isSaved)) event.preventDefault();
  });

  $effect.root(() => followState(queue));
}

function followState(queue: UploadQueue): void {
  const isSending = $derived(queue.isBusy && !queue.isPaused);
  $effect(() => {
    uploadStatus.sending = queue.isBusy;
    uploadStatus.progress = queue.share;
  });
  $effect(() => (isSending ? keepScreenOn() : undefined));
  $effect(() => {
    if (queue.tally) queue.saveSoon();
  });
  $effect(() => {
    if (isOwnerSignedIn()) untrack(() => queue.start());
    else if (session.hasAccount) untrack(() => leaveToNextPerson(queue));
  });
}

/** The saved list waits for its owner's next visit. */
function leaveToNextPerson(queue: UploadQueue): void {
  queue.clear(queue.items);
  uploadStatus.sending = false;
  location.reload();
}
