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
	cloudConfig = regexp.MustCompile(`(?i)^\s*#cloud-config(\s|$)`)
	jsonEscape  = regexp.MustCompile(`\\(\\|/|u[dD])`) // cloud-init's parser takes \/ and surrogates, which ours refuses
	yamlLine    = regexp.MustCompile(`^yaml: line \d+: `)
)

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
	if cloudConfig.Match(text) {
		return nil, checkCloudConfig(text)
	} else if isUserData(text) {
		return nil, nil
	}
	first, _, _ := strings.Cut(strings.ToLower(string(bytes.TrimSpace(text))), "\n")
	first = strings.TrimSpace(first)
	switch late := lateHeader.FindIndex(text); {
	case strings.HasPrefix(first, "content-type:") || strings.HasPrefix(first, "mime-version:"):
		return nil, errors.New(`cloud-init ignores a MIME file unless its headers begin on line 1 and include "MIME-Version: 1.0"`)
	case late != nil:
		line := bytes.Count(text[:late[0]], []byte("\n")) + 1
		return nil, fmt.Errorf("cloud-init would ignore this user data: %s; remove what is above line %d", wantedFirstLine, line)
	case ownHeader.MatchString(first) && !strings.Contains(first, "cloud"):
		return []string{"cloud-init ignores this user data: for it, " + wantedFirstLine}, nil
	}
	return nil, fmt.Errorf(`found text that cloud-init would ignore: %s; for another reader, give a config drive as JSON, like {"user_data": "TEXT"}`, wantedFirstLine)
}

// checkCloudConfig finds the mistakes for which cloud-init drops the whole file.
func checkCloudConfig(text []byte) error {
	const ignored = "cloud-init would ignore this user data"
	documents := yaml.NewDecoder(bytes.NewReader(jsonEscape.ReplaceAll(text, []byte("__"))))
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
