// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// firstLines are the beginnings by which cloud-init and Cloudbase-Init know user data. They ignore case and leading blanks.
var firstLines = []string{
	"#cloud-config", "#!", "#include", "#cloud-boothook", "#part-handler", "## template: jinja",
	"#ps1", "rem cmd", "<powershell>", "<script>",
}

const wantedFirstLine = `the first line must be "#cloud-config" or begin with "#!"`

var (
	mailHeader  = regexp.MustCompile(`^(From |[A-Za-z][\w-]*:)`)
	mimeVersion = regexp.MustCompile(`(?im)^mime-version:`)
	blankLine   = regexp.MustCompile(`\n\r?\n`)
	ownHeader   = regexp.MustCompile(`^#[a-z][\w=.-]*$`) // like #kairos-config
	lateHeader  = regexp.MustCompile(`(?im)^(#cloud-config\s*$|#!/)`)
	preamble    = regexp.MustCompile(`^\s*((#.*|---)\s*)*$`)
	misspelled  = regexp.MustCompile(`^#\W*cloud[-_ ]?(config|init)\W*$`)
	cloudConfig = regexp.MustCompile(`(?i)^\s*#cloud-config(\s|$)`)
	jsonEscape  = regexp.MustCompile(`\\(\\|/|u[dD])`)   // cloud-init's parser takes \/ and surrogates, which ours refuses
	yamlVersion = regexp.MustCompile(`(?m)^%YAML 1\.\d`) // and any such version
	yamlLine    = regexp.MustCompile(`^yaml: line \d+: `)
)

// Other readers of a config drive, by keys at the top of their YAML.
var (
	talos  = regexp.MustCompile(`(?m)^(version|apiVersion):\s*["']?v1alpha1\b`)
	butane = regexp.MustCompile(`(?m)^variant:\s*["']?(fcos|flatcar|rhcos|openshift|r4e|fiot)\b`)
	// lookalike matches files for Kairos, Elemental, k3OS and coreos-cloudinit, which have cloud-init's header but not its parser.
	lookalike = regexp.MustCompile(`(?m)^(stages|install|k3s|k3os|coreos|elemental):`)
)

// unreadError says that no known reader would use a user's file.
type unreadError struct {
	error
	foreign bool // nothing shows that it is meant for one of them
}

func (e unreadError) Error() string {
	return e.error.Error() + "; if another program reads it, use ferrite node deploy --allow other-reader"
}

// isUserData reports whether an instance knows a text as user data.
func isUserData(text []byte) bool {
	start := bytes.TrimSpace(text)
	start = bytes.ToLower(start[:min(len(start), 32)])
	if slices.ContainsFunc(firstLines, func(line string) bool { return bytes.HasPrefix(start, []byte(line)) }) {
		return true
	}
	head := text[:min(len(text), 4096)] // as far as cloud-init looks for MIME
	if end := blankLine.FindIndex(head); end != nil {
		head = head[:end[0]]
	}
	return mailHeader.Match(head) && mimeVersion.Match(head)
}

// checkUserData refuses a text that the instance would ignore, and so start without its keys and users.
func checkUserData(text []byte) (warnings []string, err error) {
	const ignores = "cloud-init ignores this user data: "
	if isUserData(text) && !cloudConfig.Match(text) {
		return nil, nil
	}
	first, _, _ := strings.Cut(strings.ToLower(string(bytes.TrimSpace(text))), "\n")
	first = strings.TrimSpace(first)
	switch late := lateHeader.FindIndex(text); {
	case cloudConfig.Match(text):
		err = checkCloudConfig(text)
	case talos.Match(text):
		return []string{ignores + "it is a machine configuration for Talos, whose image must be for the platform openstack"}, nil
	case butane.Match(text):
		err = errors.New(`this is a Butane file, which Ignition does not read: convert it with "butane --strict FILE"`)
	case strings.HasPrefix(first, "content-type:") || strings.HasPrefix(first, "mime-version:"):
		err = errors.New(`cloud-init ignores a MIME file unless its headers begin on line 1 and include "MIME-Version: 1.0"`)
	case ownHeader.MatchString(first) && !strings.Contains(first, "cloud") && late == nil:
		return []string{ignores + "for it, " + wantedFirstLine}, nil
	case late != nil && preamble.Match(text[:late[0]]):
		line := bytes.Count(text[:late[0]], []byte("\n")) + 1
		err = fmt.Errorf("cloud-init would ignore this user data: %s; remove what is above line %d", wantedFirstLine, line)
	default:
		return nil, unreadError{errors.New("found text that cloud-init would ignore: " + wantedFirstLine), !misspelled.MatchString(first)}
	}
	switch {
	case err == nil:
		return nil, nil
	case lookalike.Match(text):
		return []string{err.Error()}, nil
	}
	return nil, unreadError{error: err}
}

// checkCloudConfig finds the mistakes for which cloud-init drops the whole file.
func checkCloudConfig(text []byte) error {
	const ignored = "cloud-init would ignore this user data"
	text = yamlVersion.ReplaceAll(jsonEscape.ReplaceAll(text, []byte("__")), nil)
	documents := yaml.NewDecoder(bytes.NewReader(text))
	for count := 0; ; count++ {
		var root yaml.Node
		switch err := documents.Decode(&root); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && yamlLine.MatchString(err.Error()):
			return fmt.Errorf("%s: invalid YAML at or after %s", ignored, strings.TrimPrefix(err.Error(), "yaml: "))
		case err != nil: // the message may quote a password
			return fmt.Errorf("%s: invalid YAML: look for control characters, and quote values that begin with *", ignored)
		case count > 0:
			return fmt.Errorf("%s: line %d begins a second YAML document: remove the ---", ignored, root.Line)
		}
		if top := root.Content[0]; top.Kind != yaml.MappingNode && top.Tag != "!!null" {
			return fmt.Errorf("%s: line %d: wanted keys with values, like \"hostname: web1\"", ignored, top.Line)
		}
		if err := checkValues(&root); err != nil {
			return fmt.Errorf("%s: %w", ignored, err)
		}
	}
}

// checkValues finds values that are valid YAML, but that cloud-init cannot load.
func checkValues(n *yaml.Node) error {
	if n.Style&yaml.TaggedStyle != 0 && !strings.HasPrefix(n.Tag, "!!") {
		return fmt.Errorf("line %d: YAML takes a value that begins with ! for a tag: put it in quotes", n.Line)
	}
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 && child.Kind == yaml.MappingNode {
			return fmt.Errorf(`line %d: replace the variable in {{ }}, or begin the file with "## template: jinja"`, child.Line)
		}
		if err := checkValues(child); err != nil {
			return err
		}
	}
	return nil
}
