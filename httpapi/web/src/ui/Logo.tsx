// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Four cells, one of which needs attention. */
export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 14 14" aria-hidden="true">
      {[
        [8, 0],
        [0, 0],
        [0, 8],
        [8, 8],
      ].map(([x, y]) => (
        <rect x={x} y={y} width={6} height={6} rx={1.5} />
      ))}
    </svg>
  );
}
