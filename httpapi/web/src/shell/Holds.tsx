// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { RestoreButton } from "../actions/StopForms";
import { dateTime } from "../model/format";
import { holds, keptOff } from "../state/holds";
import { me } from "../state/session";

/** The banner above every page while something holds the whole cluster up, or the sign-in has a warning. */
export function Holds() {
  return (
    <div class="holds" role="status">
      {holds.value.map(({ title, text, since, command, details, reach, link }) => (
        <p key={title} class="error">
          <strong>
            {title}
            {since && ` since ${dateTime(since)}`}.
          </strong>{" "}
          {text} {command && <code>{command}</code>} {link && <a href={link}>Show</a>} {reach && <RestoreButton rows={keptOff.value} />}
          {details && (
            <span class="lines" tabIndex={0}>
              {details.map((line) => (
                <span>{line}</span>
              ))}
            </span>
          )}
        </p>
      ))}
      {me.value?.warning && (
        <p class="error">
          <strong>Company sign-in.</strong> {me.value.warning}
        </p>
      )}
    </div>
  );
}
