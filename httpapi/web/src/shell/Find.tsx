// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { effect } from "@preact/signals";
import { useRef } from "preact/hooks";
import { href, nodeHref } from "../model/route";
import { matching } from "../state/derived";
import { filterWaits } from "../state/fields";
import { go, lastColumns, query, route, setParams } from "../state/route";
import { useKeys } from "../ui/keys";

/** Opens the only match. A pasted address is followed by Enter before its column has arrived, so this waits for it. */
async function openMatch() {
  const asked = route.value;
  let stop = () => {};
  await new Promise<void>((resolve) => (stop = effect(() => void (filterWaits.value || resolve()))));
  stop();
  if (route.value === asked && matching.value.length === 1) go(nodeHref(matching.value[0].uuid));
}

function filterBy(q: string) {
  if (route.value.page === "map" || route.value.page === "nodes") setParams({ q });
  else go(href("nodes", { q, columns: lastColumns }));
}

/** The box that filters the map and the table. Enter opens a single match. */
export function Find() {
  const input = useRef<HTMLInputElement>(null);
  useKeys({
    "/": () => {
      input.current!.focus();
      input.current!.select();
    },
  });

  function onKeyDown({ key }: KeyboardEvent) {
    if (key !== "Enter" && key !== "Escape") return;
    input.current!.blur();
    if (!query.value) return;
    if (key === "Escape") filterBy("");
    else openMatch();
  }

  return (
    <div class="find" role="search">
      <input
        id="find"
        ref={input}
        type="search"
        aria-label="Find nodes"
        placeholder="Find: name, rack, serial, MAC, IP, BMC, state:failed …"
        autocomplete="off"
        spellcheck={false}
        maxLength={1000}
        value={query.value}
        onInput={(event) => filterBy(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      {!query.value && <kbd aria-hidden="true">/</kbd>}
    </div>
  );
}
