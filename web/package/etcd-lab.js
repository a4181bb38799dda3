#!/usr/bin/env node
// `npx etcd-lab`: runs the program of this platform's package. Without one, it serves the page of this
// package on loopback and opens the browser.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { fileURLToPath } from 'node:url';
import { PROGRAM_PACKAGE, findProgram } from './program.js';

const USAGE = `usage: etcd-lab [serve] [--port N] [--no-open]

Serves a whole etcd cluster in a browser tab, from this machine and to nobody else.
`;
const VERSION = '0.0.0';
const DEFAULT_PORT = 8080;
// How many further ports are tried if one is taken.
const PORTS_TRIED = 50;
const SITE = new URL('./site/', import.meta.url);
const TYPES = new Map([
  ['html', 'text/html; charset=utf-8'],
  ['js', 'text/javascript; charset=utf-8'],
  ['css', 'text/css; charset=utf-8'],
  ['tsv', 'text/tab-separated-values; charset=utf-8'],
  ['json', 'application/json'],
  ['wasm', 'application/wasm'],
  ['svg', 'image/svg+xml'],
  ['png', 'image/png'],
  ['woff2', 'font/woff2'],
  ['txt', 'text/plain; charset=utf-8'],
  ['webmanifest', 'application/manifest+json'],
]);

function fail(text) {
  console.error(`etcd-lab: ${text}`);
  process.exit(2);
}

// The arguments. With `npx --no etcd-lab --port N`, npm passes the options as environment variables.
function typedWords() {
  const words = process.argv.slice(2);
  const { npm_command: command, npm_config_port: port, npm_config_open: open } = process.env;
  // The native program needs this subcommand, so accept it here too.
  if (words[0] === 'serve') words.shift();
  if (command !== 'exec') return words;
  // In `--port N`, N stays in argv.
  if (port !== undefined) words.unshift('--port', ...(port === 'true' ? [] : [port]));
  if (open === '') words.push('--no-open');
  return words;
}

function readOptions(words) {
  const options = { port: DEFAULT_PORT, open: true };
  for (let at = 0; at < words.length; at += 1) {
    const [name, attached] = words[at].split(/=(.*)/s);
    if (words[at] === '--help' || words[at] === '-h') {
      process.stdout.write(USAGE);
      process.exit(0);
    } else if (words[at] === '--version' || words[at] === '-V') {
      console.log(`etcd-lab ${VERSION}`);
      process.exit(0);
    } else if (words[at] === '--no-open') {
      options.open = false;
    } else if (name === '--port') {
      const value = attached ?? words[(at += 1)];
      if (value === undefined) fail('--port needs a number');
      options.port = Number(value);
      if (!/^[0-9]+$/.test(value) || options.port > 65535) {
        fail(`--port takes a number from 0 to 65535, not '${value}'`);
      }
    } else {
      fail(`unknown argument '${words[at]}'\n\n${USAGE}Other commands need the package ${PROGRAM_PACKAGE}, which is not installed.`);
    }
  }
  return options;
}

// Reads the page's CSP, to repeat it as a header.
function policyOf(html) {
  const found = /http-equiv="Content-Security-Policy" content="([^"]+)"/.exec(html);
  if (!found) fail('the page of this package is damaged: it states no policy');
  return found[1];
}

async function answer(request, response, policy) {
  const headers = { 'Content-Security-Policy': policy, 'X-Content-Type-Options': 'nosniff' };
  const end = (status, type, cache, body) => {
    response.writeHead(status, {
      ...headers,
      'Content-Type': type,
      'Cache-Control': cache,
      'Content-Length': body.length,
    });
    response.end(request.method === 'HEAD' ? undefined : body);
  };
  const refuse = (status, text) => end(status, 'text/plain; charset=utf-8', 'no-store', Buffer.from(`${status} ${text}\n`));
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    headers.Allow = 'GET, HEAD';
    return refuse(405, 'Method Not Allowed');
  }
  const path = request.url.split(/[?#]/)[0];
  const name = path.replace(/\/$/, '/index.html').slice(1);
  // Only the worker that fetches a linked course may reach other origins.
  if (name.startsWith('course-worker')) headers['Content-Security-Policy'] = policy.replace("connect-src 'self'", '$& https: http:');
  // Matches every file of the site and rules out path traversal.
  if (!/^([A-Za-z0-9_-][A-Za-z0-9._-]*\/)*[A-Za-z0-9_-][A-Za-z0-9._-]*$/.test(name)) return refuse(400, 'Bad Request');
  try {
    const body = await readFile(new URL(name, SITE));
    const hashed = /-[0-9a-f]{8}\.[a-z0-9]+$/.test(name);
    const type = TYPES.get(name.split('.').pop()) ?? 'application/octet-stream';
    return end(200, type, hashed ? 'public, max-age=31536000, immutable' : 'no-cache', body);
  } catch {
    return refuse(404, 'Not Found');
  }
}

function open(url) {
  const desktop = process.env.DISPLAY || process.env.WAYLAND_DISPLAY;
  const program = { darwin: 'open', win32: 'rundll32' }[process.platform] ?? (desktop && 'xdg-open');
  if (!program) return;
  const missing = () => console.log(`No browser could be opened (${program} failed): please open the address.`);
  const handler = process.platform === 'win32' ? ['url.dll,FileProtocolHandler'] : [];
  const child = spawn(program, [...handler, url], { stdio: 'ignore' });
  child.on('error', missing);
  child.on('exit', (status) => status && missing());
}

/**
 * @param {string} program
 * @returns {Promise<number>} The exit status, as a shell reports it.
 */
function runProgram(program) {
  const [first = 'serve'] = process.argv.slice(2);
  // A number is what npm leaves of `--port N`.
  const serves = /^(serve$|--(?!help$|version$)|[0-9])/.test(first);
  const child = spawn(program, serves ? ['serve', ...typedWords()] : process.argv.slice(2), { stdio: 'inherit' });
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  // A terminal sends Ctrl-C to the program too.
  process.on('SIGINT', () => isatty(0) || child.kill('SIGINT'));
  child.on('error', (error) => fail(`cannot start ${program}: ${error.message}`));
  return new Promise((resolve) => child.on('exit', (status, signal) => resolve(status ?? 128 + constants.signals[signal])));
}

const program = findProgram();
if (program) process.exit(await runProgram(program));

const options = readOptions(typedWords());
let html;
try {
  html = readFileSync(new URL('index.html', SITE), 'utf8');
} catch {
  fail(`the page of this package is missing: ${fileURLToPath(SITE)}`);
}
const policy = policyOf(html);
const server = createServer((request, response) => void answer(request, response, policy));
let port = options.port;
server.on('error', (error) => {
  const last = Math.min(options.port + PORTS_TRIED, 65535);
  if (error.code !== 'EADDRINUSE') fail(`cannot listen on 127.0.0.1:${port}: ${error.message}`);
  if (port === last) fail(`ports ${options.port} to ${last} on 127.0.0.1 are all taken; --port N chooses another`);
  port += 1;
  server.listen(port, '127.0.0.1');
});
server.on('listening', () => {
  const chosen = server.address().port;
  if (options.port !== 0 && chosen !== options.port) {
    console.log(`Port ${options.port} on 127.0.0.1 is taken by another program: using ${chosen}.`);
  }
  const url = `http://127.0.0.1:${chosen}/`;

  console.log(`The lab runs at ${url}   (Ctrl-C ends it)`);
  if (options.open) open(url);
});
server.listen(port, '127.0.0.1');
