/** Puts videos and collections at the beginning of the home page. Only administrators can. */

import { explain } from '../../api/problem';
import { changeSite, getFrontPage, type FrontPage } from '../../api/site/site';
import { m } from '../../paraglide/messages';
import { toaster } from '../../utilities/toast.svelte';

export type FeaturedList = keyof Pick<FrontPage, 'featured_videos' | 'featured_collections'>;

/** Makes it the first one of its list. */
export async function feature(list: FeaturedList, id: string): Promise<void> {
  try {
    await changeFeatured(list, (ids) => [id, ...ids]);
    toaster.show(m.channels_featured_now(), () => unfeature(list, id));
  } catch (error) {
    const { what, why } = explain(error);
    toaster.show(why ?? what);
  }
}

export function unfeature(list: FeaturedList, id: string): Promise<void> {
  return changeFeatured(list, (ids) => ids.filter((other) => other !== id));
}

async function changeFeatured(list: FeaturedList, change: (ids: string[]) => string[]): Promise<void> {
  const ids = (await getFrontPage())[list].map(({ id }) => id);
  await changeSite({ [list]: change(ids) });
}
