// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import "regexp"

// nearSkipKey allows slips in each of the three words, any separators, and the lack of the second word.
var nearSkipKey = regexp.MustCompile(`(?i)^s[ckip]{2,4}(ed)?[-_ ]*(b[a-z]{2,5}[-_ ]*d[a-z]{2,8}|(device|disk|drive)s?)$`)

// ResemblesSkipKey reports whether a key is SkipKey, or was probably meant to be.
func ResemblesSkipKey(key string) bool { return nearSkipKey.MatchString(key) }
