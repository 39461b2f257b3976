// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rootdevice

import "regexp"

// nearSkipKey allows slips in each of the three words, any separators, the lack of the second or third word, and a fourth.
var nearSkipKey = regexp.MustCompile(`(?i)^s[ckip]{2,4}(ed)?[-_ ]*(b[a-z]{2,5}[-_ ]*d[a-z]{2,8}|(block|device|disk|drive)s?)([-_ ]*(list|name|hint)s?)?$`)

// ResemblesSkipKey reports whether a key is SkipKey, or was probably meant to be.
func ResemblesSkipKey(key string) bool { return nearSkipKey.MatchString(key) }
