/** Converts between the times of the API and the values of `datetime-local` fields, which have minutes and no time zone. */

export function toFieldTime(rfc3339: string | null): string {
  if (!rfc3339) return '';
  const time = new Date(rfc3339);
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())}T${two(time.getHours())}:${two(time.getMinutes())}`;
}

export function fromFieldTime(value: string): string | null {
  return value ? new Date(value).toISOString() : null;
}
