// Keeps other pages in the browser, and whoever lacks the token, away from the lab.
import {randomBytes, timingSafeEqual} from 'node:crypto';

import {Refusal} from '../shared/errors.mjs';

const loopbackNames = ['127.0.0.1', 'localhost'];
const wrongToken =
  'Wrong token. Open the address that faultline lab printed.\n' +
  'If the lab has restarted, open that address in this tab, which still has your unsaved edits.';

/**
 * Lets the page load only its own files.
 * @param {string} scriptHash @param {boolean} [isBundled]  The page holds some of those files.
 */
export const contentPolicy = (scriptHash, isBundled = false) =>
  [
    "default-src 'none'",
    `script-src 'self' 'unsafe-eval' '${scriptHash}'`, // Vega compiles its expressions
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data: blob:",
    ...(isBundled
      ? ["font-src 'self' data:", "connect-src 'self' data:", 'worker-src blob:']
      : ["font-src 'self'", "connect-src 'self'"]),
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');

/** @type {(given: string, secret: string) => boolean} */
const isSecret = (given, secret) =>
  Buffer.byteLength(given) === secret.length &&
  timingSafeEqual(Buffer.from(given), Buffer.from(secret));

/**
 * Other local users can read the browser's arguments, so the browser gets a ticket in place of the
 * token. The ticket works once, and only in the two minutes that a browser may need to start.
 */
export function issueTicket() {
  const code = randomBytes(16).toString('hex');
  let expiry = performance.now() + 120e3;
  const redeem = (/** @type {string} */ given) => {
    if (performance.now() >= expiry || !isSecret(given, code)) return false;
    expiry = 0;
    return true;
  };
  return {code, redeem};
}

/**
 * Checks Host (against DNS rebinding), Origin (against cross-site requests) and the token.
 * @param {string} token @param {string} importMapHash the only inline script
 * @param {ReturnType<typeof issueTicket>} ticket
 * @returns {import('express').RequestHandler}
 */
export function guard(token, importMapHash, ticket) {
  const headers = {
    'Content-Security-Policy': `${contentPolicy(importMapHash)}; frame-ancestors 'none'`,
    'Cross-Origin-Opener-Policy': 'same-origin',
    'Cross-Origin-Resource-Policy': 'same-origin',
    'Referrer-Policy': 'same-origin', // the address holds the token
    'X-Content-Type-Options': 'nosniff',
  };
  return (request, response, next) => {
    response.set(headers);
    const {host, origin} = request.headers;
    const port = request.socket.localPort;
    if (!loopbackNames.some((name) => new URL(`http://${name}:${port}`).host === host)) {
      throw new Refusal(403, 'Wrong host. Open the address that faultline lab printed.');
    }
    const onlyReads = request.method === 'GET' || request.method === 'HEAD';
    if (origin === undefined ? !onlyReads : origin !== `http://${host}`) {
      throw new Refusal(403, 'Wrong origin. The lab answers only its own page.');
    }
    const given = request.path.split('/')[1] ?? '';
    if (ticket.redeem(given)) return response.redirect(`/${token}/`);
    if (!isSecret(given, token)) throw new Refusal(403, wrongToken);
    next();
  };
}
