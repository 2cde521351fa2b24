/** The bar with the labs and their progress, and the actions on the whole project. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useStore } from '../../../viewer/app/hooks.ts';
import type { Unit } from '../../page-data.ts';
import type { Ide } from './ide.ts';
import { moveInGroup } from './keyboard.ts';
import { lookOf, type PartLook } from './part-state.ts';
import { isOutdated } from './state.ts';
import { exportProject, importProject } from './transfer.ts';

interface Chip extends PartLook {
  /** The part that the chip opens. */
  readonly name: string;
  readonly label: string;
  readonly title: string;
}

export function Header({
  ide,
  onOpenFailure,
}: {
  ide: Ide;
  onOpenFailure: (file: File) => void;
}): VNode {
  const { store } = ide;
  const { part } = useStore(store, 'unit', 'part', 'results', 'files', 'onReference');
  const labs = useRef<HTMLElement>(null);
  // `scrollIntoView` would also move the place at which Tab starts.
  useLayoutEffect(() => {
    const nav = labs.current!;
    const chip = nav.querySelector<HTMLElement>('[aria-current]')!;
    nav.scrollLeft = chip.offsetLeft - nav.offsetLeft - nav.clientWidth / 2;
  }, [part]);
  const picker = useRef<HTMLInputElement>(null);
  const onPick = (): void => {
    const [file] = picker.current!.files!;
    picker.current!.value = '';
    if (file === undefined) return;
    if (/\.json$/i.test(file.name)) onOpenFailure(file);
    else void importProject(ide, file);
  };
  return (
    <header>
      <a class="brand" href="../index.html">
        Faultlab
      </a>
      <nav
        ref={labs}
        class="labs"
        aria-label="Labs"
        onKeyDown={(event) => moveInGroup(event, '.chip')}
      >
        {[...Map.groupBy(ide.data.units, ({ title }) => title)].map(([title, units]) => (
          <LabLinks key={title} ide={ide} units={units} />
        ))}
      </nav>
      <div class="tools">
        <button type="button" onClick={() => store.set({ dialog: { kind: 'history' } })}>
          History
        </button>
        <button type="button" onClick={() => void exportProject(ide)}>
          Export
        </button>
        <button
          type="button"
          title="Import a project's zip, or open a failure that someone has sent you"
          onClick={() => picker.current!.click()}
        >
          Import
        </button>
        <button type="button" onClick={() => store.set({ dialog: { kind: 'about' } })}>
          About
        </button>
        <input ref={picker} type="file" accept=".zip,.json" hidden onChange={onPick} />
      </div>
    </header>
  );
}

function chipsOf({ data, state }: Ide, unit: Unit): Chip[] {
  const isOld = isOutdated(data, state, unit);
  return unit.parts.map((part) => {
    const { name, title } = part;
    const look = lookOf(part, state.results[unit.id]?.report.parts[name]);
    const old = { tone: 'none', text: `${look.text} in an earlier version` } as const;
    const label = unit.lab === undefined ? 'Start' : name;
    return { name, title, label, ...look, ...(isOld && look.mark !== '' && old) };
  });
}

/** Returns one chip for all steps of lab 0. It opens the first step that does not pass. */
function summaryOf(chips: readonly Chip[], title: string): Chip {
  const open = chips.filter(({ tone }) => tone !== 'good');
  const look =
    open.length === 0
      ? ({ tone: 'good', mark: '✓' } as const)
      : ({ tone: 'none', mark: '' } as const);
  const text = `${chips.length - open.length} of ${chips.length} steps pass`;
  return { name: (open[0] ?? chips[0]!).name, label: '0', title, text, ...look };
}

function LabLinks({ ide, units }: { ide: Ide; units: readonly Unit[] }): VNode {
  const { unit, part: open } = ide.state;
  const all = units.flatMap((one) => chipsOf(ide, one));
  const isOpen = units.includes(unit);
  const chips = isOpen || units.length === 1 ? all : [summaryOf(all, units[0]!.title)];
  return (
    <div class={isOpen ? 'unit open' : 'unit'}>
      {units[0]!.lab !== undefined && (
        <a class="title" href={`#${chips[0]!.name}`} tabIndex={-1}>
          {units[0]!.title}
        </a>
      )}
      {chips.map(({ name, label, title, tone, mark, text }) => (
        <a
          key={name}
          class={`chip ${tone}`}
          href={`#${name}`}
          tabIndex={name === open ? 0 : -1}
          aria-current={name === open ? 'page' : undefined}
          aria-label={`${label}, ${title}: ${text}`}
          title={`${title}: ${text}`}
        >
          {label}
          {mark && <small>{mark}</small>}
        </a>
      ))}
    </div>
  );
}
