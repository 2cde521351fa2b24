import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { onTheme, themeNow, toggleTheme } from './theme.ts';

/** A button that switches between the light and dark themes. */
export function ThemeButton(): VNode {
  const [theme, setTheme] = useState(themeNow());
  useEffect(() => onTheme(() => setTheme(themeNow())), []);
  const other = theme === 'dark' ? 'light' : 'dark';
  return (
    <button type="button" aria-label={`Switch to the ${other} theme`} onClick={toggleTheme}>
      {theme === 'dark' ? '☀' : '☾'}
    </button>
  );
}
