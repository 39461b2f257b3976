// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { count } from "../model/format";
import { href } from "../model/route";
import { report } from "../state/notice";
import { cluster, isLost } from "../state/polled";
import { theme } from "../state/preferences";
import { unacknowledged } from "../state/problems";
import { go, lastColumns, query, route } from "../state/route";
import { hasTokens, me, signOut } from "../state/session";
import { connection } from "../state/watch";
import { useKeys } from "../ui/keys";
import { Logo } from "../ui/Logo";
import { Mark } from "../ui/Mark";
import { Menu } from "../ui/Menu";
import { Find } from "./Find";
import { showHelp } from "./help";

/** The main navigation. A section links to its first page, and the map and the table pass their filter on. */
const SECTIONS = [
  { label: "Map", keys: "g m", pages: ["map"], filtered: true },
  { label: "Nodes", keys: "g n", pages: ["nodes", "node", "enroll"], filtered: true },
  { label: "Problems", keys: "g p", pages: ["problems"] },
  { label: "Cluster", keys: "g c", pages: ["cluster"] },
  { label: "Consoles", keys: "g t", pages: ["consoles"] },
  { label: "Firmware", keys: "g f", pages: ["firmware"] },
  { label: "Jobs", keys: "g j", pages: ["jobs", "job"] },
];

const CONNECTION_MARKS = { live: "on", connecting: "moving", offline: "fault" } as const;

function Conductors() {
  const members = cluster.value?.members;
  if (!members) return null;
  const up = members.filter((member) => !isLost(member)).length;
  return (
    <a href="#cluster" class={up < members.length ? "bad" : ""}>
      {up < members.length && `${up} of `}
      {count(members.length, "conductor")}
    </a>
  );
}

function ProblemCount() {
  if (!unacknowledged.value) return null;
  return (
    <span class="badge" title={`${count(unacknowledged.value, "problem")} that nobody has acknowledged`}>
      {unacknowledged.value > 99 ? "99+" : unacknowledged.value}
      <span class="counted"> unacknowledged</span>
    </span>
  );
}

function UserMenu() {
  const user = me.value?.auth === "noauth" ? undefined : me.value;
  const items = [
    ...["Light", "Dark", "System"].map((name) => ({ label: `${name} theme`, run: () => (theme.value = name.toLowerCase()) })),
    { label: "Keys and filters", run: showHelp },
    ...(hasTokens() ? [{ label: "API tokens", run: () => go("#tokens") }] : []),
    ...(user ? [{ label: "Sign out", run: () => report(signOut()) }] : []),
  ];
  // With Keystone, the project is an ID that tells a user nothing.
  const project = user?.auth !== "keystone" && user?.project;
  return <Menu label={user ? [user.user, project, user.role].filter(Boolean).join(" · ") : "Options"} items={items} />;
}

/** The bar at the top of every page. */
export function Header() {
  const sections = SECTIONS.map((section) => {
    const [page] = section.pages;
    return { ...section, link: href(page, { q: section.filtered ? query.value : "", columns: page === "nodes" ? lastColumns : "" }) };
  });
  useKeys({ "?": showHelp, ...Object.fromEntries(sections.map(({ keys, link }) => [keys, () => go(link)])) });
  return (
    <header>
      <a class="inline" href="#map">
        <Logo />
        <strong>Ferrite</strong>
      </a>
      <nav aria-label="Pages">
        {sections.map(({ label, pages, link }) => (
          <a key={label} href={link} aria-current={pages.includes(route.value.page) && "page"}>
            {label}
            {pages[0] === "problems" && <ProblemCount />}
          </a>
        ))}
      </nav>
      <Find />
      <div class="status push">
        <span id="connection" role="status">
          <Mark status={CONNECTION_MARKS[connection.value]} />
          {connection.value}
        </span>
        <Conductors />
        <UserMenu />
      </div>
    </header>
  );
}
