import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  consistencyLevels,
  allIsolationLevels,
  models,
  transactionModels,
} from '../../../porcupine-ts/index.ts';
import { decodeLines } from '../../../framework/common/decode-lines.ts';
import { EXAMPLES } from './check-examples.ts';
import type { CheckRequest } from './check-worker.ts';

/** The size limit for a history file, in MB. Larger files make the text area unresponsive. */
const MAX_FILE_MB = 20;

interface FormProps {
  readonly request: CheckRequest;
  readonly change: (fields: Partial<CheckRequest>) => void;
  /** Checks the history and shows the result. Returns an error message if that is not possible. */
  readonly check: () => Promise<string | undefined>;
}

/** The form into which the user types or pastes a history. */
export function CheckForm({ request, change, check }: FormProps): VNode {
  const [problem, setProblem] = useState<string | undefined>(undefined);
  const [isBusy, setBusy] = useState(false);
  const submit = async (): Promise<void> => {
    setBusy(true);
    setProblem(await check());
    setBusy(false);
  };
  const replace = (fields: Partial<CheckRequest>): void => {
    setProblem(undefined);
    change(fields);
  };
  return (
    <main class="checker">
      <h1>Check a history</h1>
      <p class="lead">
        Could one correct server have given these replies? Write down what each client saw, and the
        checker either finds an order that explains it or shows which results contradict each other.
      </p>
      <Examples text={request.text} choose={replace} />
      <textarea
        aria-label="History"
        spellcheck={false}
        value={request.text}
        onInput={({ currentTarget }) => change({ text: currentTarget.value })}
      />
      <p role="alert" class="bad">
        {problem}
      </p>
      <p class="actions">
        <button
          type="button"
          class="primary"
          disabled={isBusy || request.text.trim() === ''}
          onClick={() => void submit()}
        >
          {isBusy ? 'Checking…' : 'Check'}
        </button>
        <LevelSelect value={request.level} select={(level) => change({ level })} />
        <ModelSelect value={request.model} select={(model) => change({ model })} />
        <FileInput load={(text) => replace({ text })} reject={setProblem} />
      </p>
      <Notation />
    </main>
  );
}

interface ExamplesProps {
  readonly text: string;
  readonly choose: (request: CheckRequest) => void;
}

function Examples({ text: current, choose }: ExamplesProps): VNode {
  return (
    <p class="actions examples" role="group" aria-label="Examples">
      <span class="dim">Examples</span>
      {EXAMPLES.map(({ title, text, level }) => (
        <button
          key={title}
          type="button"
          aria-pressed={text === current}
          onClick={() => choose({ text, level, model: '' })}
        >
          {title}
        </button>
      ))}
    </p>
  );
}

interface FileProps {
  readonly load: (text: string) => void;
  readonly reject: (problem: string) => void;
}

function FileInput({ load, reject }: FileProps): VNode {
  const open = async (file: File | undefined): Promise<void> => {
    if (file === undefined) return;
    const advice = `this page reads at most ${MAX_FILE_MB} MB. Use "faultlab check" instead.`;
    if (file.size > MAX_FILE_MB * 1e6) reject(`${file.name} is too large: ${advice}`);
    else load(decodeLines(new Uint8Array(await file.arrayBuffer())));
  };
  return (
    <label class="file-button">
      Open a file
      <input
        type="file"
        class="visually-hidden"
        onChange={({ currentTarget }) => void open(currentTarget.files?.[0])}
      />
    </label>
  );
}

interface SelectProps {
  readonly value: string;
  readonly select: (value: string) => void;
}

function ModelSelect({ value, select }: SelectProps): VNode {
  return (
    <label>
      <span class="dim">Model</span>{' '}
      <select value={value} onChange={({ currentTarget }) => select(currentTarget.value)}>
        <option value="">infer from the history</option>
        {Object.keys({ ...models, ...transactionModels }).map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}

const LEVEL_GROUPS = {
  Consistency: consistencyLevels,
  'Isolation of transactions': allIsolationLevels,
};

function LevelSelect({ value, select }: SelectProps): VNode {
  return (
    <label>
      <span class="dim">Level</span>{' '}
      <select value={value} onChange={({ currentTarget }) => select(currentTarget.value)}>
        <option value="">the strongest</option>
        {Object.entries(LEVEL_GROUPS).map(([label, levels]) => (
          <optgroup key={label} label={label}>
            {levels.map((level) => (
              <option key={level}>{level}</option>
            ))}
          </optgroup>
        ))}
      </select>
    </label>
  );
}

const NOTATION: readonly (readonly [string, string])[] = [
  ['Wx1 or W(x)1', 'The client writes 1 to x.'],
  ['Rx1 or R(x)1', 'The client reads x and gets 1. R(x)NIL gets the initial value.'],
  ['|--Wx1--|', 'The request is sent at the left bar, and the reply arrives at the right one.'],
  ['|--Wx1--...', 'The reply never arrives, so the write may or may not take effect.'],
];

function Notation(): VNode {
  return (
    <section>
      <h2>How to write a history</h2>
      <p>Each line is one client, and time runs from left to right.</p>
      <dl class="notation">
        {NOTATION.map(([written, meaning]) => (
          <div key={written}>
            <dt>
              <code>{written}</code>
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
      <p>
        You can also paste what Faultlab, Jepsen, Maelstrom or Porcupine's tests recorded, or your
        own JSON or CSV with one operation per line. The manual describes{' '}
        <a href="docs/formats.html#histories">the formats</a> and{' '}
        <a href="docs/consistency.html">the levels</a>. The check runs in your browser, and nothing
        is sent anywhere.
      </p>
    </section>
  );
}
