import type { GradeProgress } from '../../../api/site/lti';
import { formatPercent } from '../../../utilities/format';
import { m } from '../../../paraglide/messages';

type Counted = NonNullable<GradeProgress['counted']>;

export function describeCounting({ platform, only_when_finished }: Counted): string {
  return only_when_finished ? m.lti_counts_finished_hint({ platform }) : m.lti_counts_hint({ platform });
}

export function describeShare({ percent }: Counted): string {
  // 0.58 * 100 is a little less than 58.
  return m.lti_counted({ share: formatPercent((percent + 0.5) / 100) });
}
