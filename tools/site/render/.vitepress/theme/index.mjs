import DefaultTheme from 'vitepress/theme-without-fonts';
import { STANDALONE } from '../standalone.mjs';
import './style.css';

export default {
  extends: DefaultTheme,
  enhanceApp({ router }) {
    if (import.meta.env.SSR) return;
    // VitePress sets this class only on load, but our colours follow the system's theme at once.
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', ({ matches }) => {
      document.documentElement.classList.toggle('dark', matches);
    });
    // The router would show its page for missing addresses, so let the browser load these pages.
    router.onBeforeRouteChange = (to) => {
      const url = new URL(to, location.href);
      if (!STANDALONE.test(url.pathname) || url.href === location.href) return true;
      location.assign(url);
      return false;
    };
  },
};
