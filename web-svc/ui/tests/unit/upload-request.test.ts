import { describe, expect, it } from 'vitest';
import { encodeMetadata, explainSetback, explainUpload, inOneLine, isWorthRetrying, refusalOf } from '../../src/video/file-sender/upload-request';
import { noAnswer, RequestFailed } from '../../src/api/problem';

describe('an upload request', () => {
  it('encodes its metadata, also names with emoji', () => {
    expect(encodeMetadata({ filename: 'clip.mp4', filetype: '', title: 'Å🎬' })).toBe('filename Y2xpcC5tcDQ=,title w4Xwn46s');
  });

  it.each(['Upload the whole file', 'Upload the whole file.'])('ends the reason "%s" with one full stop', (detail) => {
    const error = new RequestFailed({ type: 'about:blank', title: 'Not a video', status: 422, detail });
    expect(inOneLine(explainUpload(error, { name: 'a.mp4', size_bytes: 1 }, null))).toContain('. Upload the whole file. Choose another');
    expect(explainSetback(error)).toMatch(/^Not a video\. Upload the whole file\. \w/);
  });

  it('is tried again where that can help', () => {
    for (const status of [0, 200, 408, 409, 429, 499, 500, 503]) expect(isWorthRetrying(status), String(status)).toBe(true);
    for (const status of [400, 403, 410, 412, 413, 415, 422, 507, null]) expect(isWorthRetrying(status), String(status)).toBe(false);
  });

  it("tells the server's own sentence when it is refused", () => {
    const body = JSON.stringify({ type: 'urn:x', title: 'No video', status: 422, detail: 'It is a letter.' });
    const response = { getStatus: () => 422, getHeader: () => 'application/problem+json', getBody: () => body };
    const refused = Object.assign(new Error('tus: …'), { originalRequest: {}, originalResponse: response, causingError: null });
    expect(refusalOf(refused as never).problem).toMatchObject({ status: 422, title: 'No video', detail: 'It is a letter.' });
    expect(refusalOf(new Error('gone')).problem.status).toBe(0);
  });

  it('says why it waits, and blames the connection only without an answer', () => {
    const busy = new RequestFailed({ type: 'urn:x', title: 'Too many requests', status: 429, detail: 'You have 9 unfinished uploads.' });
    expect(explainSetback(busy)).toBe('Too many requests. You have 9 unfinished uploads. The upload continues by itself');
    expect(explainSetback(noAnswer())).toBe('No connection. Continues by itself');
  });

  it('says what to do with files that are no videos', () => {
    const refused = new RequestFailed({ type: 'urn:x', title: 'No video', status: 422, detail: 'It is a letter.' });
    expect(explainUpload(refused, { name: 'letter.txt', size_bytes: 9 }, null)).toMatchObject({ what: 'This is not a video', why: null });
    expect(explainUpload(refused, { name: 'letter.mp4', size_bytes: 9 }, null).why).toBe('It is a letter.');
    expect(explainUpload(refused, { name: 'Plan.PPTX', size_bytes: 9 }, null).todo).toBe('Export the slides as MP4 first.');
    expect(explainUpload(refused, { name: 'a.mp4', size_bytes: 0 }, null).what).toBe('This file is empty');
  });
  it('tells a full quota from a full disk', () => {
    const full = new RequestFailed({ type: 'urn:x', title: 'Full', status: 507 });
    const file = { name: 'a.mp4', size_bytes: 3_400_000_000 };
    expect(explainUpload(full, file, 1_200_000_000).why).toBe('1.2 GB are free, and it has 3.4 GB.');
    expect(explainUpload(full, file, null).what).toBe('Full');
  });
});
