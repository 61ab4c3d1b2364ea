/** The pages that a launch can use. */

import { PAGES } from '../shell/pages';

export function coursePages(isPicker: boolean): typeof PAGES {
  const none = Object.fromEntries(Object.keys(PAGES).map((name) => [name, PAGES.unknown])) as unknown as typeof PAGES;
  const { edit, cut, statistics, upload } = PAGES;
  return {
    ...none,
    collection: isPicker ? () => import('./picker/Picker.svelte') : PAGES.collection,
    watch: () => import('./CourseWatch.svelte'),
    'hand-in': PAGES['hand-in'],
    edit,
    cut,
    statistics,
    upload,
    record: window.parent === window ? PAGES.record : () => import('./RecorderWindow.svelte'),
  };
}
