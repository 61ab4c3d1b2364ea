/** A small learning platform. Its name is `localhost`, so for browsers it is another site than our 127.0.0.1. */

import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const CLAIM = 'https://purl.imsglobal.org/spec/lti/claim/';
const DEEP_LINKING = 'https://purl.imsglobal.org/spec/lti-dl/claim/';
const ROLE = 'http://purl.imsglobal.org/vocab/lis/v2/membership#';
const GRADES = 'https://purl.imsglobal.org/spec/lti-ags/';

const encode = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
const framing = (address) =>
  `<body style="margin:0"><iframe src="${address}" style="display:block;width:100%;height:100vh;border:0"></iframe>`;

export class LearningPlatform {
  #keys = generateKeyPairSync('rsa', { modulusLength: 2048 });
  #server = createServer(async (request, answer) => {
    const { pathname, searchParams } = new URL(request.url, this.url);
    const body = await this.#answer(pathname, Object.fromEntries(searchParams), await text(request));
    const isPage = typeof body === 'string';
    answer.writeHead(200, { 'content-type': isPage ? 'text/html' : 'application/json' }).end(isPage ? body : JSON.stringify(body));
  });
  /** The content items of the last pick. */
  picked = [];
  /** Runs between the login and the launch. */
  beforeLaunch = async () => undefined;

  /** @param {string} tool the address of web-svc */
  static async start(tool) {
    const platform = Object.assign(new LearningPlatform(), { tool });
    await once(platform.#server.listen(0, '127.0.0.1'), 'listening');
    platform.url = `http://localhost:${platform.#server.address().port}`;
    return platform;
  }

  close() {
    this.#server.close().closeAllConnections();
  }

  /** The page that launches the tool in a frame. `launch` has `name`, `role` and `course`, and may have `custom`, `picks` or `locale`. */
  pageOf(launch) {
    const [login_hint, target_link_uri] = [encode(launch), `${this.tool}/lti/launch`];
    return this.frameOf(`${this.tool}/lti/login?${new URLSearchParams({ iss: this.url, client_id: 'tube', login_hint, target_link_uri })}`);
  }

  frameOf(address) {
    return `${this.url}/frame?${new URLSearchParams({ address })}`;
  }

  async #answer(path, query, body) {
    if (path === '/frame') return framing(query.address);
    if (path === '/keys') return { keys: [{ ...this.#keys.publicKey.export({ format: 'jwk' }), kid: 'one', alg: 'RS256', use: 'sig' }] };
    if (path === '/token') return { access_token: 'granted', token_type: 'Bearer', expires_in: 60 };
    if (path === '/auth') {
      await this.beforeLaunch();
      const fields = `<input name="state" value="${query.state}"><input name="id_token" value="${this.#token(query)}">`;
      return `<form method="post" action="${query.redirect_uri}">${fields}</form><script>document.forms[0].submit()</script>`;
    }
    if (path !== '/picked') return {};
    const [, claims] = new URLSearchParams(body).get('JWT').split('.');
    this.picked = JSON.parse(Buffer.from(claims, 'base64url'))[`${DEEP_LINKING}content_items`];
    return 'Inserted';
  }

  #token({ login_hint, nonce, redirect_uri }) {
    const { name, role, course, custom, picks, locale, deployment = '1' } = JSON.parse(Buffer.from(login_hint, 'base64url'));
    const iat = Math.floor(Date.now() / 1000);
    const claims = {
      ...{ iss: this.url, aud: 'tube', sub: name, name, nonce, iat, exp: iat + 60 },
      [`${CLAIM}version`]: '1.3.0',
      [`${CLAIM}message_type`]: picks ? 'LtiDeepLinkingRequest' : 'LtiResourceLinkRequest',
      [`${CLAIM}deployment_id`]: deployment,
      [`${CLAIM}target_link_uri`]: redirect_uri,
      [`${CLAIM}roles`]: [ROLE + role],
      [`${CLAIM}context`]: { id: course, title: course },
      [`${CLAIM}resource_link`]: picks ? undefined : { id: 'link' },
      [`${CLAIM}custom`]: custom,
      [`${CLAIM}launch_presentation`]: { locale },
      [`${GRADES}claim/endpoint`]: { scope: [`${GRADES}scope/score`], lineitem: picks ? undefined : `${this.url}/item` },
      [`${DEEP_LINKING}deep_linking_settings`]: picks && {
        deep_link_return_url: `${this.url}/picked`,
        accept_types: ['ltiResourceLink'],
        accept_presentation_document_targets: ['iframe'],
        accept_multiple: true,
        accept_lineitem: true,
      },
    };
    const signed = `${encode({ alg: 'RS256', typ: 'JWT', kid: 'one' })}.${encode(claims)}`;
    return `${signed}.${sign('sha256', Buffer.from(signed), this.#keys.privateKey).toString('base64url')}`;
  }
}
