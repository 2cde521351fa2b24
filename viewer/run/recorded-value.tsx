import type { VNode } from 'preact';

interface ChangeProps {
  readonly old: string | undefined;
  readonly value: string;
}

/** Shows a value, after the previous one if that differs. */
export function RecordedChange({ old, value }: ChangeProps): VNode {
  return <>{old === undefined || old === value ? value : `${old} -> ${value}`}</>;
}
