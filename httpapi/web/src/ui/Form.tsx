// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { messageOf } from "../api/http";

interface Props {
  /** The label of the submit button. */
  submit: string;
  danger?: boolean;
  /** The form cannot be submitted, and its content says why. */
  disabled?: boolean;
  /** Another form of the page is the first choice. */
  secondary?: boolean;
  /** Receives the text fields that are not empty. What it throws is shown in the form. */
  onSubmit: (values: Record<string, string>, data: FormData) => Promise<unknown>;
  /** Receives the same fields whenever the user changes one. */
  onInput?: (values: Record<string, string>) => void;
  onCancel?: () => void;
  children?: ComponentChildren;
  /** Fields that few users need. They follow the buttons. */
  more?: ComponentChildren;
}

const filled = (data: FormData) =>
  Object.fromEntries([...data].filter((entry): entry is [string, string] => typeof entry[1] === "string" && entry[1] !== ""));

/** A form that is submitted once at a time and shows its error. */
export function Form({ submit, danger, disabled, secondary, onSubmit, onInput, onCancel, children, more }: Props) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState("");

  async function send(event: Event) {
    event.preventDefault();
    if (busy) return;
    const data = new FormData(event.target as HTMLFormElement);
    setBusy(true);
    setError("");
    await onSubmit(filled(data), data).catch((error) => setError(messageOf(error)));
    setBusy(false);
  }

  return (
    <form class="form" onSubmit={send} onInput={(event) => onInput?.(filled(new FormData(event.currentTarget)))}>
      {children}
      {error && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      <div class="buttons">
        <button type="submit" class={secondary ? "" : danger ? "primary danger" : "primary"} aria-disabled={busy} disabled={disabled}>
          {submit}
        </button>
        {onCancel && (
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        )}
      </div>
      {more}
    </form>
  );
}

/** A field that keeps its form from being submitted until the user types the number of affected nodes. */
export function CountCheck({ count, autofocus }: { count: number; autofocus?: boolean }) {
  return (
    <label>
      Type {count} to confirm
      <input name="count" required pattern={String(count)} inputMode="numeric" autocomplete="off" autofocus={autofocus} />
    </label>
  );
}

/** A field that keeps its form from being submitted until the user types the name of the affected node. */
export function NameCheck({ name }: { name: string }) {
  return <Field name="typed_name" label={`Type ${name} to confirm`} required pattern={name.replace(/[$()*+./?[\\\]^{|}]/g, "\\$&")} />;
}

interface FieldProps {
  name: string;
  label: string;
  type?: "url" | "password" | "number";
  placeholder?: string;
  pattern?: string;
  required?: boolean;
  autocomplete?: string;
  min?: number;
}

/** An input with its label. */
export function Field({ label, type, ...input }: FieldProps) {
  return (
    <label>
      {label}
      <input autocomplete="off" spellcheck={false} {...input} type={type as "text"} />
    </label>
  );
}
