// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
)

// translate applies Ironic's options that have counterparts. All sources must have been read, because Ferrite's own keys win.
func (c *Config) translate() (all []error) {
	for _, section := range append([]string{"keystone_authtoken", catalog}, Services...) {
		all = append(all, c.authSection(section)...)
	}
	c.defaultHooks()
	c.inspectorAsAgent()
	reasons := map[string]error{}
	for _, row := range counterparts {
		keys := slices.DeleteFunc(keys(row.from), func(key string) bool {
			e, ok := c.ironic[key]
			return !ok || !row.empty && e.isEmpty()
		})
		if len(keys) == 0 {
			continue
		}
		e := c.ironic[keys[0]]
		err := c.take(row, e)
		switch {
		case err == nil:
			for _, key := range keys[1:] {
				reasons[key] = unused(keys[0] + " is set")
			}
		case noEffect(err) && (!row.inYAML || !errors.Is(err, errReference)): // earlier versions ignored the other rows
			for _, key := range keys {
				reasons[key] = err
			}
		default:
			all = append(all, c.flaw(row.to, e, err)...)
		}
	}
	c.impliedKeystone()
	c.impliedInterfaces()
	c.mediaServer()
	c.noteUnused(reasons)
	return all
}

// take applies one row.
func (c *Config) take(row counterpart, e entry) error {
	same := row.from == row.to
	for _, key := range keys(row.to + " " + row.unless) {
		if v := c.get(key); c.Given(key) && !v.inherited && !v.translated && (!same || key != row.to) {
			if same && c.get(row.to).ironic {
				c.values[row.to] = value{source: byDefault}
			} else if same {
				return nil
			}
			return unused("Ferrite's own " + key + " is set")
		}
	}
	if same {
		return nil
	}
	o, _ := Find(row.to)
	text, err := c.text(e, o)
	if err == nil && row.take != nil {
		text, err = row.take(c, strings.TrimSpace(text))
	}
	if err != nil {
		return fmt.Errorf("%s: %s: %w", e.at, e.key, err)
	}
	names := []string{strings.ToLower(e.key)}
	if _, ok := c.ironic[row.with]; ok && names[0] != row.with {
		names = append(names, row.with)
	}
	return c.become(o, text, e, names...)
}

// become sets an option from Ironic's keys of the given names.
func (c *Config) become(o Option, text string, e entry, names ...string) error {
	v, err := o.parse(text, e.at)
	if err != nil {
		return err
	}
	v.source, v.translated = e.source, true
	c.values[o.Key] = v
	for _, name := range names {
		c.used[name] = true
	}
	c.taken = append(c.taken, fmt.Sprintf("%s (%s) became %s", strings.Join(names, " and "), e.at, o.Key))
	return nil
}

// Taken says which of Ferrite's keys Ironic's options have become.
func (c *Config) Taken() []string { return c.taken }

// authSection takes a service's account from the section that auth_section names. As in oslo, that replaces the service's own lines.
func (c *Config) authSection(section string) (all []error) {
	from := strings.ToLower(c.ignored[section+".auth_section"].text)
	if from == "" || from == section {
		return nil
	}
	for _, name := range keys(accountKeys) {
		o, known := Find(section + "." + name)
		e, set := c.ironic[keyOf(from, name)]
		if !known || !set || c.Given(o.Key) && !c.get(o.Key).ironic && !c.get(o.Key).inherited {
			continue
		}
		c.used[section+".auth_section"] = true
		text, err := c.text(e, o)
		if err != nil {
			err = fmt.Errorf("%s: %s: %w", e.at, e.key, err)
		} else {
			err = c.become(o, text, e, keyOf(from, name))
		}
		if err != nil {
			all = append(all, c.flaw(o.Key, e, err)...)
		}
	}
	return all
}

// leavesKeystoneOut reports whether a file is written for Keystone and relies on the default that auth_strategy has in Ironic, as Kolla's do.
func (c *Config) leavesKeystoneOut() bool {
	v := c.get("keystone_authtoken.auth_url")
	return (v.ironic || v.translated) && v.text != "" && !c.Given("auth_strategy") && !c.Bool("insecure")
}

// impliedKeystone gives such a file Ironic's default.
func (c *Config) impliedKeystone() {
	if c.leavesKeystoneOut() {
		c.values["auth_strategy"] = value{text: "keystone", source: c.get("keystone_authtoken.auth_url").source, translated: true}
		c.taken = append(c.taken, "[keystone_authtoken] without auth_strategy became auth_strategy keystone, as in Ironic")
	}
}

const preferReal = "prefer_real_interfaces"

// impliedInterfaces gives Ironic's file Ironic's choice of interfaces: it has no stand-in for real hardware, so such files name no default.
func (c *Config) impliedInterfaces() {
	if len(c.ironicFiles) > 0 && !c.Given(preferReal) {
		c.values[preferReal] = value{text: "true", source: "file " + c.ironicFiles[0], translated: true}
	}
}

// defaultHooks puts a site's own default_hooks in the place of that word.
func (c *Config) defaultHooks() {
	own, ok := c.ignored["inspector.default_hooks"]
	if v := c.get("inspector.hooks"); ok && slices.Contains(v.list, hooksWord) {
		o, _ := Find("inspector.hooks")
		_ = c.become(o, strings.ReplaceAll(v.text, hooksWord, own.text), c.ironic["inspector.default_hooks"], "inspector.default_hooks") // any list is valid
	}
}

// inspectorAsAgent replaces the inspect interface that called the service ironic-inspector by its successor.
func (c *Config) inspectorAsAgent() {
	const enabledKey, defaultKey, old, successor = "enabled_inspect_interfaces", "default_inspect_interface", "inspector", "agent"
	enabled, chosen := c.get(enabledKey), c.get(defaultKey)
	isEnabled := enabled.ironic && slices.Contains(enabled.list, old)
	isChosen := chosen.ironic && chosen.text == old
	if !isEnabled && !isChosen {
		return
	}

	if isEnabled {
		list := slices.DeleteFunc(slices.Clone(enabled.list), is(old))
		if !slices.Contains(list, successor) {
			list = append(list, successor)
		}
		c.setList(enabledKey, list)
	}
	if isChosen {
		chosen.text = successor
		c.values[defaultKey] = chosen
	}
	c.losses = append(c.losses, "the inspect interface inspector is taken as agent: ironic-inspector is not called, and its settings, "+
		"rules and stored data do not carry over. Move its hooks to inspector.hooks, its rules to inspection rules, "+
		"and its discovery to auto_discovery.enabled")
}

// mediaServer looks at external_http_url, which in Ironic's file names the TLS port of its web server. A boot server that has taken that
// server's place takes this port too. Otherwise the URL may lead to a proxy, so it only gets a note.
func (c *Config) mediaServer() {
	const key = "deploy.external_http_url"
	u, err := url.Parse(c.String(key))
	host, plain, off := net.SplitHostPort(c.String("boot_listen"))
	if !c.get(key).ironic || err != nil || off != nil || u.Port() == "" || u.Port() == plain || strings.HasSuffix(c.String("boot_tls_listen"), ":"+u.Port()) {
		return
	}
	ours, _, _ := webServer(c.String("boot_url"))
	if c.get("boot_listen").translated && !c.Given("boot_tls_listen") && c.HTTPS() && u.Scheme == "https" && u.Hostname() == ours {
		o, _ := Find("boot_tls_listen")
		_ = c.become(o, net.JoinHostPort(host, u.Port()), c.ironic[key], key) // any string is valid
		return
	}
	c.notes = append(c.notes, key+" sends BMCs to a port at which this conductor does not listen: unless a proxy there leads to it, set boot_tls_listen or remove the option")
}

// noteUnused notes the options of Ironic's that have set nothing. reasons has the cause for those with a counterpart.
func (c *Config) noteUnused(reasons map[string]error) {
	var needless, strange []entry
	losses := c.noteLosses()
	for _, e := range c.others {
		key := strings.ToLower(e.key)
		reason, known := reasons[key]
		_, option := Find(key)
		hidden, refused := errors.AsType[withheld](reason)
		why, _ := errors.AsType[unused](reason)
		row := findIronic(key)
		switch {
		case c.used[key] && !refused, option && !known, !known && e.isEmpty() && hasCounterpart(key):
		case refused && key == "api.port" && c.ignored["api.host_ip"].text != "": // one line is enough for an address
		case refused:
			c.withheld = append(c.withheld, fmt.Sprintf("%s: %s is not applied: %s", e.at, e.key, hidden))
		case slices.Contains(losses, key):
		case errors.Is(reason, errReference):
			c.notes = append(c.notes, fmt.Sprintf("%s (%s) has no effect: it %v", e.key, e.at, errReference))
		case row == nil:
			strange = append(strange, e)
		case known || row.advice != "":
			note := fmt.Sprintf("%s (%s) has no effect: %s", e.key, e.at, string(why)+row.advice)
			c.notes = append(c.notes, note)
			if !known {
				c.harmless = append(c.harmless, note)
			}
		default:
			needless = append(needless, e)
		}
	}
	c.foreign(strange, "Ferrite knows no such option, nor one of Ironic's")

	before := len(c.notes)
	c.foreign(needless, "Ferrite has no such option")
	c.harmless = append(c.harmless, c.notes[before:]...)
}

// HarmlessNotes returns those Notes that are about options of Ironic's which Ferrite knows, and does not need.
func (c *Config) HarmlessNotes() []string { return c.harmless }

func hasCounterpart(key string) bool {
	_, ok := counterpartOf(key)
	return ok
}

// counterpartOf finds the last row for a key of Ironic's, which is its main one.
func counterpartOf(key string) (counterpart, bool) {
	for _, row := range slices.Backward(counterparts) {
		if slices.Contains(keys(row.from), strings.ToLower(key)) {
			return row, true
		}
	}
	return counterpart{}, false
}
