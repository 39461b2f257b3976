// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { computed, signal } from "@preact/signals";

function stored(key: string, fallback: string) {
  const value = signal(fallback);
  try {
    value.value = localStorage.getItem(key) ?? fallback;
    value.subscribe((current) => localStorage.setItem(key, current));
  } catch {
    // The browser forbids storage, so the choice lasts until the page closes.
  }
  return value;
}

/** "system", "light" or "dark". */
export const theme = stored("ferrite.theme", "system");
theme.subscribe((name) => (document.documentElement.dataset.theme = name));

/** "on" or "off": whether single characters are shortcuts. */
export const shortcuts = stored("ferrite.shortcuts", "on");

const darkQuery = matchMedia("(prefers-color-scheme: dark)");
const systemDark = signal(darkQuery.matches);
darkQuery.addEventListener("change", () => (systemDark.value = darkQuery.matches));

/** A function that resolves a colour token to "rgb(...)", for canvas and terminal. It changes with the theme. */
export const palette = computed(() => {
  const scheme = theme.value === "system" ? (systemDark.value ? "dark" : "light") : theme.value;
  const known = new Map<string, string>();
  return (token: string) => {
    if (!known.has(token)) {
      const probe = document.body.appendChild(document.createElement("span"));
      probe.style.colorScheme = scheme;
      probe.style.color = `var(${token})`;
      known.set(token, getComputedStyle(probe).color);
      probe.remove();
    }
    return known.get(token)!;
  };
});
