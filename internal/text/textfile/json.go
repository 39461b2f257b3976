// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
)

// quotation matches the parts of encoding/json's messages that repeat the text, which may be a password.
var quotation = regexp.MustCompile(` '.+?'( )| (?:true|false|null) \(.*`)

// CheckJSON reports the first syntax error in a text, with its line. It quotes nothing of the text.
func CheckJSON(text []byte) error {
	err := json.Unmarshal(text, new(json.RawMessage))
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	if !ok {
		return err
	}
	at := max(0, int(syntax.Offset)-1)
	return fmt.Errorf("line %d, character %d: invalid JSON: %s", lineAt(text, at), columnAt(text, at), quotation.ReplaceAllString(syntax.Error(), "$1"))
}
