/** Shows the first requests of a new user above all groups. Only this page has the group, because tags name the classes of clients. */

import { signRequest } from './sign-request.mjs';

export const FIRST_STEPS = 'first-steps';
const OPERATIONS = ['createVideo', 'showVideo', 'dashManifest', 'hlsMaster', 'listVideos', 'listNodes'];
const GUIDE = `Open a request, and choose **Try it out**, then **Execute**. If the site has accounts, [sign in](/login) first.
Upload a file, and paste the \`id\` of the answer into the next requests. The manifests exist as soon as the video is \`playable\`.
Like a player, this page takes their addresses from the video's \`playback\`. Only administrators can list the nodes.`;
const MANIFEST_PATH = /^\/media\/([\w-]{22})\/(manifest\.mpd|master\.m3u8)$/;

/** The plug-in for Swagger UI. A storage node has none of these operations, and gets no group. */
export function firstSteps({ Im, React: { createElement } }) {
  const withFirstSteps = (groups) => {
    const all = groups.toList().flatMap((group) => group.get('operations'));
    const operations = Im.List(OPERATIONS).flatMap((id) => all.filter((entry) => entry.getIn(['operation', 'operationId']) === id));
    if (operations.isEmpty()) return groups;
    const group = Im.Map({ tagDetails: Im.Map({ description: 'Upload a video, and play it.' }), operations });
    return Im.OrderedMap({ [FIRST_STEPS]: group }).concat(groups);
  };
  const taggedOperations = (original, system) => (state) =>
    system.getSystem().layoutSelectors.filterText() ? original(state) : withFirstSteps(original(state));
  const updateJsonSpec = (original) => (document) => original(listPrivateVideos(document));
  const OperationTag = (Original) => (props) => {
    const guide = props.tag === FIRST_STEPS && createElement(props.getComponent('Markdown', true), { source: GUIDE });
    return createElement(Original, props, guide, props.children);
  };
  return {
    statePlugins: { spec: { wrapSelectors: { taggedOperations }, wrapActions: { updateJsonSpec } } },
    wrapComponents: { OperationTag },
  };
}

/** Media routes ignore cookies and tokens, so the manifest of a restricted video needs the address with its grant. */
export async function withPlaybackAddress(request) {
  const [, id, file] = MANIFEST_PATH.exec(new URL(request.url, location.href).pathname) ?? [];
  if (!id) return request;
  const { url, headers } = await signRequest({ method: 'GET', url: `/api/v1/videos/${id}`, headers: request.headers });
  const answer = await fetch(url, { headers });
  const playback = answer.ok && (await answer.json()).playback;
  if (!playback) return request;
  return { ...request, url: new URL(file === 'manifest.mpd' ? playback.dash : playback.hls, location.href).href };
}

/** Without `all=true`, the list would lack the private video that the user has just uploaded. */
function listPrivateVideos(document) {
  const all = document.paths?.['/api/v1/videos']?.get.parameters.find(({ name }) => name === 'all');
  if (all) all.example = true;
  return document;
}
