/** The end of a school year. */

import { api, bodyOf, patiently } from '../operations';
import type { components } from '../schema';

type Schemas = components['schemas'];

export type YearEnd = Schemas['YearEnd'];
export type YearPlan = Schemas['YearPlan'];
export type YearPreview = Schemas['YearPreview'];
export type YearProblem = Schemas['YearProblem'];

export function getYearEnd(): Promise<YearEnd> {
  return bodyOf(api.GET('/api/v1/year-end'));
}

export function previewYearEnd(body: YearPlan): Promise<YearPreview> {
  return bodyOf(api.POST('/api/v1/year-end/preview', { body, fetch: patiently }));
}

export async function endYear(body: YearPlan): Promise<void> {
  await api.POST('/api/v1/year-end', { body, fetch: patiently });
}

export async function continueYearEnd(): Promise<void> {
  await api.POST('/api/v1/year-end/continuation', { fetch: patiently });
}

export async function cancelYearEnd(): Promise<void> {
  await api.DELETE('/api/v1/year-end');
}
