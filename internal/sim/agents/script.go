// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"net/url"
	"strings"
)

// ramdisk is what an iPXE script boots.
type ramdisk struct {
	kernel, initrd string
	further        []string          // initrds after the first
	params         map[string]string // for the agent, on the kernel's command line
	volumes        []Volume          // it boots the first of these instead
}

// parse reads an iPXE script as far as it matters here: the first kernel and the initrds after it. nil = it boots none; again = it
// tells the machine to retry.
func parse(text string, from *url.URL, mac string) (r *ramdisk, again bool) {
	text = strings.NewReplacer("${mac}", mac, "${net0/mac}", mac, "${netX/mac}", mac, "${mac:hexhyp}", strings.ReplaceAll(mac, ":", "-")).Replace(text)
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "||")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		switch words[0] {
		case "exit", "boot":
			return r, false
		case "chain":
			return r, r == nil
		case "kernel", "imgselect":
			if r != nil || len(words) < 2 {
				return r, false
			}
			args, where := options(words[1:])
			r = &ramdisk{kernel: absolute(from, where), params: parameters(args)}
		case "initrd", "imgfetch", "module":
			if _, where := options(words[1:]); r != nil && r.initrd == "" {
				r.initrd = absolute(from, where)
			} else if r != nil {
				r.further = append(r.further, absolute(from, where))
			}
		}
	}
	return r, false
}

// options leaves out "--name x" before an image's URL; rest is what follows the URL.
func options(words []string) (rest []string, where string) {
	for len(words) > 0 && strings.HasPrefix(words[0], "-") {
		skip := 2
		if strings.Contains(words[0], "=") {
			skip = 1
		}
		words = words[min(skip, len(words)):]
	}
	if len(words) == 0 {
		return nil, ""
	}
	return words[1:], words[0]
}

// parameters copies the parameters that the agent reads, so that ten thousand agents need not keep their scripts.
func parameters(words []string) map[string]string {
	out := map[string]string{}
	for _, w := range words {
		if key, value, _ := strings.Cut(w, "="); strings.HasPrefix(key, "ipa-") || strings.HasPrefix(key, "inst.") || key == "root" {
			out[strings.Clone(key)] = strings.Clone(value)
		}
	}
	return out
}

func absolute(from *url.URL, ref string) string {
	u, err := url.Parse(ref)
	if err != nil || ref == "" {
		return ref
	}
	return from.ResolveReference(u).String()
}
