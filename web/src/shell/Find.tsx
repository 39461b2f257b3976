// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useRef } from "preact/hooks";
import { get } from "../api/http";
import { isMAC } from "../model/filter";
import { href, nodeHref } from "../model/route";
import { matching } from "../state/derived";
import { report } from "../state/notice";
import { go, query, route, setParams } from "../state/route";
import { useKeys } from "../ui/keys";

async function openByMAC(address: string) {
  const { ports } = await get<{ ports: { node_uuid: string }[] }>(`ports?address=${address}&fields=node_uuid`);
  if (!ports.length) throw new Error(`No port has the address ${address}.`);
  go(nodeHref(ports[0].node_uuid));
}

function filterBy(q: string) {
  if (route.value.page === "map" || route.value.page === "nodes") setParams({ q });
  else go(href("nodes", { q }));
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
    else if (isMAC(query.value)) report(openByMAC(query.value.trim()));
    else if (matching.value.length === 1) go(nodeHref(matching.value[0].uuid));
  }

  return (
    <div class="find" role="search">
      <input
        id="find"
        ref={input}
        type="search"
        aria-label="Find nodes"
        placeholder="Find: name, rack, serial, MAC, BMC address, state:failed …"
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
