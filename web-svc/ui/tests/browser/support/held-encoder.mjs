/** Holds back the jobs that encode a video, so that a test sees it grow on a machine of any speed. */

import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';

/** The filter graph of a chunk names its first frame. The script waits until the file `limit` has a higher number, or is gone. */
const wrapper = (limit) => `#!/bin/sh
PATH='${process.env.PATH}'
first=$(echo "$*" | sed -n 's/.*,trim=start_pts=\\([0-9]*\\):end_pts.* -keyint_min .*/\\1/p')
while [ -n "$first" ] && limit=$(cat '${limit}' 2>/dev/null) && [ "$first" -ge "$limit" ]; do sleep 0.1; done
while [ -e '${limit}.all' ]; do sleep 0.1; done
exec ffmpeg "$@"
`;

/** Starts the web service of an installation. It encodes no chunk of a ladder until the test allows that. */
export async function startWithHeldEncoder(installation) {
  const folder = path.join(installation.dir, 'bin');
  const limit = path.join(folder, 'limit');
  await mkdir(folder);
  await writeFile(limit, '0');
  await writeFile(path.join(folder, 'ffmpeg'), wrapper(limit), { mode: 0o755 });
  installation.variables.PATH = `${folder}:${process.env.PATH}`;
  // In the sandbox, the script could not read the limit.
  await installation.startWeb('--sandbox', 'off');
  return {
    /** Allows the chunks that begin before this frame. */
    async allowBefore(frame) {
      await writeFile(`${limit}.new`, String(frame));
      await rename(`${limit}.new`, limit);
    },
    /** Also holds back the early renditions, until the returned function is called. */
    async holdEarly() {
      await writeFile(`${limit}.all`, '');
      return () => rm(`${limit}.all`);
    },
    allowAll: () => rm(limit),
  };
}
