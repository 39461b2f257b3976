// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef } from "preact/hooks";
import { shortcuts } from "../state/preferences";

/** Handlers by KeyboardEvent.key. "g m" is g followed by m. */
export type Bindings = Record<string, (event: KeyboardEvent) => unknown>;

const active = new Set<{ current: Bindings }>();
let prefix = "";

function belongsToControl({ target, key }: KeyboardEvent): boolean {
  if (document.querySelector("dialog[open]")) return true;
  const controls =
    key === "Enter" ? "a, button, input, select, textarea, summary" : "input:not([type=checkbox]), select, textarea, [role=menu]";
  return target instanceof Element && target.closest(controls) !== null;
}

addEventListener("keydown", (event) => {
  // Many layouts type brackets with AltGr, which Windows reports as Ctrl and Alt.
  const modified = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState("AltGraph");
  if (modified || event.defaultPrevented || belongsToControl(event)) return;
  if (event.key.length === 1 && shortcuts.value === "off") return;
  const key = prefix + event.key;
  prefix = key === "g" ? "g " : "";
  const handler = [...active].map((bindings) => bindings.current[key]).find(Boolean);
  if (!handler) return;
  event.preventDefault();
  handler(event);
});

/** Binds shortcuts for as long as a component is shown. */
export function useKeys(bindings: Bindings) {
  const latest = useRef(bindings);
  latest.current = bindings;
  useLayoutEffect(() => {
    active.add(latest);
    return () => void active.delete(latest);
  }, []);
}
