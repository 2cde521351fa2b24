import type { VNode } from 'preact';
import { useStore } from '../../../viewer/app/hooks.ts';
import { ResizeHandle, type HandleProps } from '../../../viewer/parts/resize-handle.tsx';
import type { Ide } from './ide.ts';

interface Props extends Pick<HandleProps, 'label' | 'edge'> {
  readonly ide: Ide;
  /** The CSS variable that holds the size of the handle's parent. */
  readonly name: string;
}

/** Resizes a pane, and saves its size with the student's work. */
export function Splitter({ ide, name, ...handle }: Props): VNode {
  useStore(ide.store, 'layout');
  return <ResizeHandle {...handle} onResize={(size) => ide.resize(name, size)} />;
}
