// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { splitMessage } from "../model/message";

/** A message's first line, with the rest folded below it. */
export function Message({ text }: { text: string }) {
  const { headline, details } = splitMessage(text);
  return (
    <>
      {headline}
      {details && (
        <details class="more">
          <summary>Details</summary>
          {details}
        </details>
      )}
    </>
  );
}
