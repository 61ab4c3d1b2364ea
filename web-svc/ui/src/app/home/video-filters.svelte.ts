/** The years and the tags by which the page Videos can be filtered. */

import { api, bodyOf } from '../../api/operations';

export class FilterValues {
  years: string[] = $state.raw([]);
  tags: string[] = $state.raw([]);

  /** Returns the function that stops the request. */
  load(videos: { all: boolean; mine?: boolean; tag?: string }): () => void {
    const abort = new AbortController();
    const query = { ...videos, time_zone: new Intl.DateTimeFormat().resolvedOptions().timeZone };
    bodyOf(api.GET('/api/v1/video-filters', { params: { query }, signal: abort.signal })).then(
      ({ years, tags }) => {
        this.years = years.map(({ year }) => String(year));
        this.tags = tags.map(({ name }) => name);
      },
      // The list is useful without them, and an older web service has none.
      () => undefined,
    );
    return () => abort.abort();
  }
}
