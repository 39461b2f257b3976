// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Params is what the kernel's command line tells the agent (spec agent.md section 9).
type Params struct {
	API        string // URLs of the API, with commas between them
	Token      string // of the agent. Only for private media: any client can read a script
	Inspection string // where the inventory goes, "" = nowhere
	Request    string // id of the request that began it, for the agent's log
	Debug      bool
	LLDP       bool   // collect LLDP data from switches
	Instance   bool   // the ramdisk is a user's system, not an agent
	Media      string // publisher id of the CD that this is for, "" = booted from the network
	Append     string // kernel_append_params: words of the site's own
	Trust      []byte // the result of TrustArchive, booted as a second initrd; nil = none
	Withheld   bool   // a CD's boot loader starts nothing and waits, so the firmware does not go on to the disk
}

// withheldText is on the screen of a machine whose CD starts nothing.
const withheldText = "Ferrite has stopped this installation. The system on the disk must not start in this network."

// Validate reports a parameter that no boot loader could be given.
func (p Params) Validate() error {
	_, err := p.words()
	return err
}

// words are the parameters one by one. None has a blank outside of double quotes, or anything else that iPXE or GRUB would interpret.
func (p Params) words() ([]string, error) {
	var out []string
	add := func(key, value string) {
		if value != "" {
			out = append(out, key+"="+value)
		}
	}
	add("ipa-api-url", p.API)
	add("ipa-agent-token", p.Token)
	add("ipa-inspection-callback-url", p.Inspection)
	add("ipa-global-request-id", p.Request)
	if p.Debug {
		add("ipa-debug", "1")
	}
	if p.LLDP {
		add("ipa-collect-lldp", "1")
	}
	if p.Media != "" {
		add("boot_method", "vmedia")
		add("ir_pub_id", p.Media)
	}
	for _, w := range out {
		if strings.ContainsFunc(w, unicode.IsSpace) {
			key, _, _ := strings.Cut(w, "=")
			return nil, fmt.Errorf("boot: %s has a blank: wanted one word", key)
		}
	}
	out = append(out, strings.Fields(p.Append)...)
	if strings.ContainsAny(p.Append, "\r\n") {
		return nil, fmt.Errorf("boot: kernel_append_params has more than one line")
	}
	out, err := joinQuoted(out)
	if err != nil {
		return nil, err
	}
	for _, w := range out {
		key, _, _ := strings.Cut(w, "=") // the value may be a password
		switch {
		case slices.ContainsFunc(strings.Fields(w), endsCommand):
			return nil, fmt.Errorf("boot: kernel parameter %.40q would end the command: leave out ||, &&, ; and words that begin with #", key)
		case strings.ContainsFunc(w, func(r rune) bool { return !unicode.IsPrint(r) || strings.ContainsRune("'\\`", r) }) || strings.Contains(w, "${"):
			return nil, fmt.Errorf("boot: kernel parameter %.40q has a single quote, a backslash, \"${\" or what cannot be printed: wanted plain words, or key=\"some words\"", key)
		}
	}
	return out, nil
}

// endsCommand reports whether iPXE stops at a word. It knows no quotes.
func endsCommand(w string) bool {
	return w == "||" || w == "&&" || w == ";" || strings.HasPrefix(w, "#")
}

// joinQuoted makes one parameter of words that double quotes enclose, as the kernel does: sshkey="ssh-ed25519 AAAA".
func joinQuoted(words []string) (out []string, err error) {
	open := false
	for _, w := range words {
		if open {
			out[len(out)-1] += " " + w
		} else {
			out = append(out, w)
		}
		open = open != (strings.Count(w, `"`)%2 == 1)
	}
	if open {
		key, _, _ := strings.Cut(out[len(out)-1], "=")
		return nil, fmt.Errorf("boot: kernel parameter %.40q has a double quote that is not closed", key)
	}
	return out, nil
}
