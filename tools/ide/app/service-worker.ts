/** Keeps a copy of the page and all of its files, so that the page works offline. */

/** The files of this build, relative to the page. The build defines it. */
declare const FILES: readonly string[];
/** A hash of {@link FILES}. */
declare const BUILD: string;

interface LifeEvent extends Event {
  waitUntil(work: Promise<unknown>): void;
}

interface RequestEvent extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

const worker = globalThis as unknown as {
  readonly clients: { claim(): Promise<void> };
  skipWaiting(): Promise<void>;
};

/** One origin can have several sites, so a cache's name includes the page's folder. */
const PREFIX = `faultlab-course ${new URL('.', location.href).pathname} `;

addEventListener('install', (event) => {
  // The browser's own cache may hold the page of the previous build, whose scripts are gone. Other
  // files have a hash in their names, so any cached copy is right, even without cache headers.
  const requests = FILES.map(
    (file) => new Request(file, { cache: file === 'index.html' ? 'reload' : 'force-cache' }),
  );
  (event as LifeEvent).waitUntil(
    caches
      .open(PREFIX + BUILD)
      .then((cache) => cache.addAll(requests))
      .then(() => worker.skipWaiting()),
  );
});

// A new build takes over at once, because a reload has already opened its page. The build before it
// keeps its files, which its open tabs may still load.
addEventListener('activate', (event) => {
  const removeOld = async (): Promise<void> => {
    const names = await caches.keys();
    const older = names.filter((name) => name.startsWith(PREFIX) && name !== PREFIX + BUILD);
    for (const name of older.slice(0, -1)) await caches.delete(name);
    await worker.clients.claim();
  };
  (event as LifeEvent).waitUntil(removeOld());
});

async function respond(request: Request): Promise<Response> {
  const isPage = /\/(index\.html)?$/.test(new URL(request.url).pathname);
  // The names of all other files contain their hash, so a copy is never outdated.
  // A server may send `Vary: Origin`, and only the page's requests for modules have that header.
  if (!isPage) return (await caches.match(request, { ignoreVary: true })) ?? (await fetch(request));
  const response = await fetch(request).catch(() => Response.error());
  // A server that reports its own failure is as unavailable as one that cannot be reached.
  if (response.type !== 'error' && response.status < 500) return response;
  const copy = await caches.match('index.html', { cacheName: PREFIX + BUILD, ignoreVary: true });
  return copy ?? response;
}

addEventListener('fetch', (event) => {
  const { request } = event as RequestEvent;
  if (request.method === 'GET') (event as RequestEvent).respondWith(respond(request));
});
