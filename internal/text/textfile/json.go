// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

// quotedCharacter is the part of encoding/json's messages that repeats the text, which may be a password.
var quotedCharacter = regexp.MustCompile(`^invalid character '.+?' `)

// CheckJSON reports the line and the likely cause of the first syntax error in a text. It quotes nothing of the text.
func CheckJSON(text []byte) error {
	var syntax *json.SyntaxError
	if err := json.Unmarshal(text, new(json.RawMessage)); !errors.As(err, &syntax) {
		return err
	}
	if !quotedCharacter.MatchString(syntax.Error()) {
		line := bytes.Count(bytes.TrimSpace(text), []byte("\n")) + 1
		return fmt.Errorf("line %d: invalid JSON: the text ends before a bracket or quote is closed", line)
	}
	at := int(syntax.Offset) - 1
	before := text[:at]
	line := bytes.Count(before, []byte("\n")) + 1
	column := utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]) + 1
	found, _ := utf8.DecodeRune(text[at:])
	context := quotedCharacter.ReplaceAllString(syntax.Error(), "")
	return fmt.Errorf("line %d, character %d: invalid JSON: %s", line, column, jsonCause(before, found, context))
}

// jsonCause explains the character at which the parser stopped. context is the parser's description of that place.
func jsonCause(before []byte, found rune, context string) string {
	switch {
	case context == "in string literal":
		return "a closing quote is missing, or the string has a line break or tab that is not escaped"
	case strings.Contains(context, "escape"):
		return `a backslash in a string must be written as \\`
	case strings.ContainsRune("}]", found) && bytes.HasSuffix(bytes.TrimSpace(before), []byte(",")):
		return "remove the comma before the closing bracket"
	case strings.ContainsRune("'‘’“”„", found):
		return `strings need straight double quotes (")`
	case strings.ContainsRune("/#", found):
		return "JSON has no comments"
	case found == '\u00a0':
		return "replace the no-break space with a space"
	case context == "after object key":
		return "a colon is missing after the key"
	case context == "after top-level value":
		return "more text follows the closing bracket"
	case strings.HasPrefix(context, "after "):
		return "a comma or a closing bracket is missing"
	case strings.Contains(context, "object key"):
		return "wanted a key in double quotes"
	default:
		return "wanted a string in double quotes, a number, true, false, null, a list or an object"
	}
}
