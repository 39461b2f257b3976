// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { text } from "../model/format";

/** A list of names and values of any JSON type. Empty values are left out, and so is an empty list. */
export function Facts({ title, facts }: { title?: string; facts: [name: string, value: unknown][] }) {
  const known = facts.filter(([, value]) => text(value) !== "");
  if (!known.length) return null;
  return (
    <>
      {title && <h2>{title}</h2>}
      <dl class="facts">
        {known.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{text(value)}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}
