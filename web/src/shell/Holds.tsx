// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { dateTime } from "../model/format";
import { holds } from "../state/holds";

/** The banner above every page while something holds the whole cluster up. */
export function Holds() {
  return (
    <div class="holds" role="status">
      {holds.value.map(({ title, text, since, command, link }) => (
        <p key={title} class="error">
          <strong>
            {title}
            {since && ` since ${dateTime(since)}`}.
          </strong>{" "}
          {text} <code>{command}</code> {link && <a href={link}>Show</a>}
        </p>
      ))}
    </div>
  );
}
