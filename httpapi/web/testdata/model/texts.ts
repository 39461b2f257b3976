// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { sshCommand } from "../../src/model/address";
import { splitMessage } from "../../src/model/message";
import { parseSteps } from "../../src/model/steps";
import { withoutRepeats } from "../../src/model/timeline";
import { equal, test } from "./harness";

test("a message is split without loss", () => {
  equal(splitMessage("Failed.\r\nWhy\nand more\n"), { headline: "Failed.", details: "Why\nand more" });
  equal(splitMessage("Failed. Details: a. Details: b"), { headline: "Failed.", details: "a. Details: b" });
  equal(splitMessage("wanted on, found provision state x: No. Details: a"), {
    headline: "No.",
    details: "a\nwanted on, found provision state x",
  });
  const [sentence, rest] = ["The image could not be written to the first disk.", "x".repeat(400)];
  equal(splitMessage(`${sentence} ${rest}`), { headline: sentence, details: rest });
  equal(splitMessage(rest), { headline: `${rest.slice(0, 300)} …`, details: rest.slice(300) });
});

test("events leave out only what the page has already said", () => {
  const [disk, fan] = ["disk", "fan"].map((part) => `the second ${part} of the machine has stopped turning`);
  const events = [`${disk}...`, fan, fan, disk].map((text) => ({ time: "", kind: "history", failed: true, text }));
  equal(
    withoutRepeats(events, `Cleaning failed: ${disk} twice.`).map((event) => event.message ?? event.text),
    ["see the error above", fan, "see the error above", disk],
  );
});

test("the ssh command is safe to paste", () => {
  const at = (ip_address: unknown) => ({ networks: [null, { ip_address }] });
  equal(sshCommand(at("2001:db8::7/64"), "debian"), "ssh debian@2001:db8::7");
  for (const user of ["-oProxyCommand", "a;id", "a\n", undefined]) equal(sshCommand(at("192.0.2.7"), user), "ssh 192.0.2.7");
  for (const data of [at("192.0.2.7;id"), at(7), { networks: "x" }, null]) equal(sshCommand(data, "debian"), "");
});

test("steps are read as names or as JSON", () => {
  const step = { interface: "raid", step: "delete_configuration" };
  for (const text of [" raid.delete_configuration\r\n", JSON.stringify([step]), JSON.stringify(step)]) equal(parseSteps(text), [step]);
});
