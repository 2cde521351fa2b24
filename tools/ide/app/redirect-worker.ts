/**
 * Adds the final slash to the page's address, as a web server would if it could be reached. That
 * address is outside the page's folder, so the page's own service worker never gets its request.
 */
interface NavigationEvent extends Event {
  readonly request: Request;
  respondWith(response: Response): void;
}

addEventListener('fetch', (event) => {
  const url = new URL((event as NavigationEvent).request.url);
  if (url.pathname !== new URL('course', location.href).pathname) return;
  url.pathname += '/';
  (event as NavigationEvent).respondWith(Response.redirect(url));
});
