/** The sentences that differ between captions and descriptions, which share their list, their form and their editor. */

import { m } from '../../paraglide/messages';

export const WORDS = {
  captions: {
    edit: m.edit_caption_correct,
    delete: m.edit_caption_delete,
    deleted: m.edit_caption_deleted,
    added: m.edit_added,
    replaces: m.edit_replaces,
    unreadable: m.edit_no_captions_found,
    changedMeanwhile: m.edit_text_replaced,
    deletedMeanwhile: m.edit_text_deleted,
  },
  descriptions: {
    edit: m.edit_ad_edit,
    delete: m.edit_ad_delete,
    deleted: m.edit_ad_deleted,
    added: m.edit_ad_added,
    replaces: m.edit_ad_replaces,
    unreadable: m.edit_ad_unreadable,
    changedMeanwhile: m.edit_ad_changed_meanwhile,
    deletedMeanwhile: m.edit_ad_deleted_meanwhile,
  },
};
