// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useId, useRef, useState } from "preact/hooks";
import { messageOf } from "../api/http";

/** The API takes bodies of 1 MB. */
const MAX_BYTES = 1_000_000;

/** Reads UTF-8, or UTF-16 with a byte-order mark, as Windows PowerShell saves it. */
async function readText(file: File): Promise<string> {
  if (file.size > MAX_BYTES) throw new Error(`${file.name} is larger than 1 MB.`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  const mark = bytes[0] * 256 + bytes[1];
  const text = new TextDecoder(mark === 0xfffe ? "utf-16le" : mark === 0xfeff ? "utf-16be" : "utf-8").decode(bytes);
  if (/[\0\ufffd]/.test(text)) throw new Error(`${file.name} is not a text file. Unpack it, or save it as UTF-8.`);
  return text;
}

/** A field for text that is pasted or loaded from a file. */
export function TextFile({ label, ...field }: { name: string; label: string; placeholder: string; required?: boolean }) {
  const id = useId();
  const area = useRef<HTMLTextAreaElement>(null);
  const picker = useRef<HTMLInputElement>(null);
  const [error, setError] = useState("");

  async function load(input: HTMLInputElement) {
    const file = input.files?.[0];
    if (!file) return;
    try {
      area.current!.value = await readText(file);
      area.current!.dispatchEvent(new Event("input", { bubbles: true }));
      setError("");
    } catch (error) {
      setError(messageOf(error));
    }
    input.value = "";
  }

  return (
    <div class="text-file">
      <label for={id}>{label}</label>
      <button type="button" class="quiet" aria-label={`Load a file: ${label}`} onClick={() => picker.current!.click()}>
        Load a file
      </button>
      <textarea id={id} ref={area} rows={3} spellcheck={false} {...field} />
      <input ref={picker} type="file" hidden onChange={(event) => load(event.currentTarget)} />
      {error && (
        <p class="bad" role="alert">
          {error}
        </p>
      )}
    </div>
  );
}
