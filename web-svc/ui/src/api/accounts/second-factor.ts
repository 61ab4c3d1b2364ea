/** The second factor: codes from an authenticator app, and recovery codes. */

import { m } from '../../paraglide/messages';
import { explainPasswordChange } from './accounts';
import { api, bodyOf } from '../operations';
import { explain, hasCode, RequestFailed, type Explanation } from '../problem';
import type { components } from '../schema';

export type FactorSecret = components['schemas']['SecondFactorSecret'];

const PATH = '/api/v1/users/{id}/second-factor';

export function beginFactor(id: string, password: string): Promise<FactorSecret> {
  return bodyOf(api.POST(PATH, { params: { path: { id } }, body: { password } }));
}

/** Turns the second factor on, and returns the recovery codes. */
export async function confirmFactor(id: string, code: string): Promise<string[]> {
  return (await bodyOf(api.PUT(PATH, { params: { path: { id } }, body: { code } }))).recovery_codes;
}

/** People need a proof for their own second factor. Administrators reset that of others without one. */
export async function removeFactor(id: string, proof?: components['schemas']['SecondFactorProof']): Promise<void> {
  await api.DELETE(PATH, { params: { path: { id } }, body: proof });
}

/** Returns true if a request was refused only for its code. */
export function needsCode(error: unknown): error is RequestFailed {
  return error instanceof RequestFailed && error.problem.needs_code === true;
}

/** Explains a refused code, and leaves all other errors to `explainOther`. */
export function explainCode(error: unknown, explainOther = explain): Explanation {
  if (!needsCode(error)) return explainOther(error);
  if (error.problem.status === 429) {
    return { what: m.account_code_too_many(), why: null, todo: m.account_code_too_many_hint(), reference: null };
  }
  return { what: m.account_code_wrong(), why: null, todo: m.account_code_wrong_hint(), reference: null };
}

/** For changes that an older service would ignore. */
export function explainOlderService(error: unknown, explainOther = explain): Explanation {
  if (hasCode(error, 'older-service')) return { ...explain(error), todo: m.account_factor_older_hint() };
  return explainOther(error);
}

/** For the requests with which people change their own second factor. */
export function explainFactorChange(error: unknown): Explanation {
  return needsCode(error) ? explainCode(error) : explainOlderService(error, explainPasswordChange);
}
