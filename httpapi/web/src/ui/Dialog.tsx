// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { scopeChanges } from "../api/changes";

const current = signal<{ title: string; body: ComponentChildren } | undefined>(undefined);

/** Opens the modal dialog. */
export function openDialog(title: string, body: ComponentChildren) {
  scopeChanges(true);
  current.value = { title, body };
}

/** Closes the modal dialog. */
export function closeDialog() {
  scopeChanges(false);
  current.value = undefined;
}

addEventListener("hashchange", closeDialog);

/** The page's one dialog element. */
export function Dialog() {
  const element = useRef<HTMLDialogElement>(null);
  const shown = current.value;
  useLayoutEffect(() => (shown ? element.current!.showModal() : element.current!.close()), [shown]);
  return (
    <dialog ref={element} aria-label={shown?.title} onCancel={closeDialog}>
      {shown && (
        <>
          <h2>{shown.title}</h2>
          {shown.body}
        </>
      )}
    </dialog>
  );
}

/** The body of a dialog that asks nothing. Its button takes the focus, which is lost if it replaces a form. */
export function Statement({ children }: { children: ComponentChildren }) {
  const button = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => button.current!.focus(), []);
  return (
    <div class="form">
      {children}
      <div class="buttons">
        <button ref={button} onClick={closeDialog}>
          Close
        </button>
      </div>
    </div>
  );
}
