// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write docs/reference/config.md anew")

// TestTheTableIsSound: names are unique in each source, and the limits are of the option's own kind.
func TestTheTableIsSound(t *testing.T) {
	seen := map[string]string{}
	for _, o := range Options {
		for _, name := range []string{o.Key, "--" + o.Flag(), o.Env()} {
			if first, ok := seen[name]; ok && first != o.Key {
				t.Errorf("%s is of %s and of %s", name, first, o.Key)
			}
			seen[name] = o.Key
		}
		if o.Help == "" {
			t.Errorf("%s: no help", o.Key)
		}
		if o.Reload != "" && o.Note != "" {
			t.Errorf("%s is taken %s, but has no effect", o.Key, o.Reload)
		}
		if (len(o.Allowed) > 0) != (o.Kind == Enum) {
			t.Errorf("%s: kind %s with allowed words %v", o.Key, o.Kind, o.Allowed)
		}
		if o.Min == "" && (o.Kind == Duration || o.Kind == Int) {
			t.Errorf("%s: no least value, so a negative one would be taken", o.Key)
		}
		if _, err := (Option{Key: o.Key, Kind: o.Kind, Allowed: o.Allowed}).parse(o.Min, "minimum"); o.Min != "" && err != nil {
			t.Error(err)
		}
		if _, err := o.parse(o.Default, byDefault); err != nil {
			t.Error(err)
		}
	}
	if len(seen) != 3*len(Options) {
		t.Errorf("%d names of %d options, wanted 3 each", len(seen), len(Options))
	}
}

// TestDocsAreTheTable checks docs/reference/config.md against the table; -update writes it.
func TestDocsAreTheTable(t *testing.T) {
	path := filepath.Join("..", "..", "docs", "reference", "config.md")
	want := page()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s is not what the table in internal/config says: run go test ./internal/config -run Docs -update", path)
	}
}

var intro = `# Settings

This page is generated from the table in [internal/config/table.go](../../internal/config/table.go);
` + "`go test ./internal/config -run Docs -update`" + ` regenerates it.

Each setting is a key of a file (` + "`--config`" + `, or variable ` + "`FERRITE_CONFIG`" + `), an environment variable and a flag. A flag
overrides the environment, which overrides the file. The names follow from the key:

| key | flag | environment |
|---|---|---|
| ` + "`ipmi.min_command_interval` | `--ipmi-min-command-interval` | `FERRITE_IPMI_MIN_COMMAND_INTERVAL`" + ` |

The file is YAML in UTF-8. A group is a dotted key or a map: ` + "`ipmi.debug: true` is `ipmi: {debug: true}`" + `. Ironic's sections ` + "`conductor` and\n`DEFAULT`" + ` may be written or left out. Keys have Ironic's names where they mean the same.

* string: taken literally, even without quotes: ` + "`0042` stays `0042`; `~`" + ` or no value means unset.
* duration: ` + "`2s`, `500ms`, `1m30s`" + ` or plain seconds, ` + "`30` or `0.5`" + `. More than 25 years count as 25 years.
* list: comma-separated, or a YAML list in the file.
* boolean: true, on, yes, 1; false, off, no, 0.
* choice: one of the listed values; case is ignored.

An unknown key, an unknown variable ` + "`FERRITE_…`" + ` and a bad value are errors; the variables that Kubernetes sets for Services are ignored.
"ferrite config check" finds errors without starting anything; "ferrite config show --effective" shows each value and its source.

## Several files

` + "`--config`" + ` may be repeated, and may name a folder, whose ` + "`*.conf`" + ` files are read in the order of their names. The last file wins.
Unless a folder is named, Ferrite also reads what Ironic finds beside its file, after the INI files and before a later YAML file:

1. ` + "`ironic-api.conf` and `ironic-conductor.conf`, beside a file named `ironic.conf`" + `
2. ` + "`ironic.conf.d`, `ironic-api.conf.d` and `ironic-conductor.conf.d`" + `

An Ironic that is started with ` + "`--config-file` and without `--config-dir` lets that file win over the folder. For that order, pass\n`--config ironic.conf.d --config ironic.conf`" + `. "ferrite config check" lists the files, each with the keys that it gives.

A YAML file may name an ironic.conf with ` + "`ironic_config: PATH`" + `, relative to its own folder. That file and those beside it are read first.

## Ironic's file

A file that begins with a ` + "`[section]`" + ` is read as an ironic.conf. Variables like ` + "`OS_CONDUCTOR__AUTOMATED_CLEAN`" + ` override such a file, but not YAML, and
` + "`FERRITE_…`" + ` overrides them. In both, options, hardware types, interfaces and inspection hooks that Ferrite lacks get a note.
"ferrite config check" begins with those whose loss changes behavior, as warnings with the consequence. ` + "`$my_ip`" + ` and other references
work if that option is set. So do ` + "`auth_section` and `inspector.default_hooks`" + `. With ` + "`keystone_authtoken.auth_url`" + ` and without
` + "`insecure`, `auth_strategy` defaults to `keystone`" + ` if the API listens beyond loopback.

The files are read by the rules of oslo.config:

* The last line of an option wins, also under a former name. An empty number is unset.
* All lines of all files add up for ` + "`clean_step_priority_override`" + `, ` + "`inspector.pci_device_alias`" + `, ` + "`oslo_policy.policy_dirs`" + ` and ` + "`oslo_messaging_notifications.driver`" + `.
* Each option of Ironic's belongs to either ` + "`[DEFAULT]`" + ` or ` + "`[conductor]`" + `. A line in the other one gets a warning. It counts only if the proper section lacks the option,
  and never if it turns cleaning on or off or chooses its steps. Ferrite's own settings may stand in both.

The inspect interface ` + "`inspector`" + ` is taken as ` + "`agent`" + `. The settings, rules and data of the service ironic-inspector do not carry over.

These options have other names here. Ferrite's own key wins wherever it is set, and "ferrite config check" lists what was taken.

| Ironic's | here | also gives way to | |
|---|---|---|---|
` + ironics() + `
### Defaults that differ

Where an ironic.conf leaves these options out, Ferrite does not behave like the Ironic of August 2026. "ferrite config check" warns of those that your site would notice, and its --drop-in restores them where Ferrite can.

| Ironic's | its default | here |
|---|---|---|
` + differing() + `
## After an upgrade

Releases before 0.7.0 ignored or misread parts of Ironic's files and variables. So a conductor that has those **does not start on the data folder or the restored backup of such a release
until you confirm them**. This does not concern a site that began later, or has confirmed them all.
"ferrite config check --data-dir" tells you beforehand. Review what applies once you confirm:

* ironic.conf.d, and every --config but the last. Several YAML files need the confirmation too, on a folder from before 0.5.0.
* **what is erased**: a line in the wrong section no longer turns cleaning off, and cleaning priorities in several files add up
* **who may sign in**: policy files, ` + "`[oslo_policy]`" + ` and ` + "`keystone_authtoken.insecure`" + `. ` + "`[keystone_authtoken]`" + ` without auth_strategy means Keystone, also on loopback.
* Ironic's choice of interfaces for new nodes, notifications to RabbitMQ, ` + "`api.unix_socket`" + `, the agents' URL from ` + "`[service_catalog]`" + `, and ` + "`deploy.ramdisk_image_download_source`" + `

Then start each conductor once with ` + "`--accept-ironic-options`" + `. For the service, run ` + "`systemctl set-environment FERRITE_ACCEPT_IRONIC_OPTIONS=true`" + ` before that start.
The data folder and its backups keep the confirmation. If the folder has the file all-ironic-options already, the setting does not count in a file, where it may be left from an earlier upgrade.
`

// differing lists the defaults that are not Ironic's.
func differing() string {
	var b strings.Builder
	for _, d := range differences() {
		row(&b, code(strings.Join(keysOf(d), "`, `")), code(d[0].byDefault), d[0].difference.here)
	}
	return b.String()
}

// ironics lists the keys that have another name here.
func ironics() string {
	var b strings.Builder
	list := func(text string) string { return code(strings.Join(keys(text), "`, `")) }
	for _, r := range counterparts[:len(counterparts)-len(accountNames())] {
		row(&b, list(r.from), code(r.to), list(r.unless), r.remark)
	}
	row(&b, list("user_name tenant_name tenant_id"), list("username project_name project_id"), "", "in "+list(strings.Join(Services, " ")))
	return b.String()
}

// page is docs/reference/config.md: what has an effect, then what has none and why.
func page() string {
	var b strings.Builder
	b.WriteString(intro)
	b.WriteString("\n## With effect\n\nThe SIGHUP column shows when a reloaded value takes effect\n([MONITORING.md](../guides/MONITORING.md#what-may-change-without-a-restart)); if it is empty, the setting needs a restart.\n\n| key | kind | default | limits | SIGHUP | meaning |\n|---|---|---|---|---|---|\n")
	for _, o := range Options {
		if o.Note == "" && !isInEveryAccount(o) && !interfaceKey.MatchString(o.Key) {
			settingRow(&b, o.Key, o)
		}
	}

	writeInterfaces(&b)

	b.WriteString("\n### Accounts for OpenStack's services\n\nEach of the sections `" + strings.Join(accountSections, "`, `") + "` also has these keys, as in `nova.username`.\n\n")
	b.WriteString("| key | kind | default | limits | SIGHUP | meaning |\n|---|---|---|---|---|---|\n")
	for _, o := range Options {
		if name, ok := strings.CutPrefix(o.Key, accountSections[0]+"."); ok && isInEveryAccount(o) {
			settingRow(&b, name, o)
		}
	}

	b.WriteString("\n## Accepted without effect\n\nThese are accepted so that an ironic.conf keeps working. \"ferrite config check\" reports each one that is set.\n\n")
	b.WriteString("| keys | why |\n|---|---|\n")
	withoutEffect := map[string][]string{}
	for _, o := range Options {
		if o.Note != "" {
			withoutEffect[o.Note] = append(withoutEffect[o.Note], code(o.Key))
		}
	}
	for _, why := range slices.Sorted(maps.Keys(withoutEffect)) {
		row(&b, strings.Join(withoutEffect[why], ", "), why)
	}
	return b.String()
}

// interfaceKey matches the two settings that each kind of interface has.
var interfaceKey = regexp.MustCompile(`^(?:enabled_(\w+)_interfaces|default_\w+_interface)$`)

const interfacesHead = `
### Interfaces

Each kind of interface has two settings, which need a restart. The first lists the interfaces to serve; others are not used, even by existing nodes.
The second is the interface of a node that names none, by default the hardware type's.

| interfaces to serve | default | interface of a node |
|---|---|---|
`

// writeInterfaces explains the settings of all kinds of interface at once.
func writeInterfaces(b *strings.Builder) {
	b.WriteString(interfacesHead)
	for _, o := range Options {
		m := interfaceKey.FindStringSubmatch(o.Key)
		if m == nil || m[1] == "" {
			continue
		}

		_, enabled, _ := strings.Cut(o.Help, "(default: ")
		row(b, code(o.Key), strings.TrimSuffix(enabled, ")"), code("default_"+m[1]+"_interface"))
	}
}

// accountSections each hold an account at Keystone.
var accountSections = slices.Concat(Services, []string{"service_catalog"})

// isInEveryAccount reports whether all accountSections describe an option alike, so that the page needs it only once.
func isInEveryAccount(o Option) bool {
	section, name, _ := strings.Cut(o.Key, ".")
	if !slices.Contains(accountSections, section) {
		return false
	}

	for _, other := range accountSections {
		i := slices.IndexFunc(Options, func(twin Option) bool { return twin.Key == other+"."+name })
		if i < 0 || !slices.Equal(settingCells(Options[i]), settingCells(o)) {
			return false
		}
	}
	return true
}

func settingCells(o Option) []string {
	return []string{string(o.Kind), code(o.Default), limits(o), string(o.Reload), o.Help}
}

func settingRow(b *strings.Builder, key string, o Option) {
	row(b, append([]string{code(key)}, settingCells(o)...)...)
}

func row(b *strings.Builder, cells ...string) {
	for i, c := range cells {
		cells[i] = strings.ReplaceAll(c, "|", "\\|")
	}
	b.WriteString("| " + strings.Join(cells, " | ") + " |\n")
}

func code(s string) string {
	if s == "" {
		return ""
	}
	return "`" + s + "`"
}

// limits describes the allowed values, and what 0 means.
func limits(o Option) string {
	var parts []string
	if o.Min != "" {
		parts = append(parts, "≥ "+o.Min)
	}
	if o.Max != "" {
		parts = append(parts, "≤ "+o.Max)
	}
	if len(o.Allowed) > 0 {
		parts = append(parts, words(o.Allowed))
	}
	if o.Zero != "" {
		parts = append(parts, "0 = "+o.Zero)
	}
	return strings.Join(parts, "; ")
}
