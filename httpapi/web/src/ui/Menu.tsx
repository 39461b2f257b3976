// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useKeys } from "./keys";

export interface MenuItem {
  label: string;
  run: () => unknown;
  /** Why the command is disabled, in a few words. Its run then only explains that. */
  refusal?: string;
}

const STEPS: Record<string, number> = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 };

/** A button that opens a list of commands. */
export function Menu({ label, shortcut, items }: { label: string; shortcut?: string; items: MenuItem[] }) {
  const [open, setOpen] = useState(false);
  const root = useRef<HTMLDivElement>(null);
  const opener = useRef<HTMLElement | null>(null);
  const entries = () => [...root.current!.querySelectorAll<HTMLElement>("[role=menuitem]")];
  const close = () => {
    setOpen(false);
    opener.current?.focus();
  };
  useKeys(shortcut && items.length ? { [shortcut]: () => setOpen(true) } : {});
  useLayoutEffect(() => {
    if (!open) return;
    opener.current = document.activeElement as HTMLElement;
    entries()[0]?.focus();
  }, [open]);

  function onKeyDown(event: KeyboardEvent) {
    const all = entries();
    if (event.key === "Escape") close();
    else if (STEPS[event.key]) all.at((all.indexOf(event.target as HTMLElement) + STEPS[event.key]) % all.length)?.focus();
    else return;
    event.preventDefault();
  }

  return (
    <div class="menu" ref={root} onFocusOut={(event) => root.current?.contains(event.relatedTarget as Node) || setOpen(false)}>
      <button
        aria-haspopup="menu"
        aria-expanded={open}
        aria-keyshortcuts={shortcut}
        disabled={!items.length}
        onClick={() => setOpen(!open)}
      >
        {label}
      </button>
      {open && (
        // Safari does not focus a clicked button, so the menu would lose the focus and close before the click.
        <div role="menu" onMouseDown={(event) => event.preventDefault()} aria-label={label} onKeyDown={onKeyDown}>
          {items.map((item) => (
            <button
              key={item.label}
              role="menuitem"
              aria-disabled={!!item.refusal}
              tabIndex={-1}
              onClick={() => {
                close();
                item.run();
              }}
            >
              {item.label}
              {item.refusal && <small>{item.refusal}</small>}
            </button>
          ))}
        </div>
      )}
    </div>
  );
}
