// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { hrefWith, route } from "../state/route";

/** Returns an argument of the page if it is one of the options, and otherwise the fallback. */
export const chosen = (param: string, options: string[], fallback = options[0]) =>
  options.find((option) => option === route.value.params[param]) ?? fallback;

/** A row of links that set one argument of the page. */
export function Choice({ label, param, options, fallback }: { label: string; param: string; options: string[]; fallback?: string }) {
  return (
    <nav class="choice" aria-label={label}>
      {options.map((option) => (
        <a key={option} href={hrefWith({ [param]: option })} aria-current={option === chosen(param, options, fallback)}>
          {option[0].toUpperCase() + option.slice(1)}
        </a>
      ))}
    </nav>
  );
}
