// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// What Build and Current make is identified by digests of URLs and kernel parameters, which may hold secrets. Folder names, descriptions
// and the log get only an HMAC of such a digest (L3). Version 0.3.0 stored the digests themselves, so its entries can be renamed without
// knowing their sources.

const (
	builtPrefix = "built-"
	keyedBytes  = 24 // of an HMAC: no plain digest has this length
)

// digestInName matches the plain digest in the name of a recipe.
var digestInName = regexp.MustCompile(`^(copy|agent parameters) ([0-9a-f]{64}|[0-9a-f]{32})\b`)

func (c *Cache) keyed(digest string) string {
	mac := hmac.New(sha256.New, c.cfg.Key)
	mac.Write([]byte("ferrite image cache v1 " + digest))
	return hex.EncodeToString(mac.Sum(nil)[:keyedBytes])
}

// recipeKey is the key of an entry that is built from these names and versions.
func (c *Cache) recipeKey(parts ...string) string {
	return builtPrefix + c.keyed(versionKey("built", parts...))
}

// storedName is the name of a recipe as an Image has it.
func (c *Cache) storedName(name string) string {
	at := digestInName.FindStringSubmatchIndex(name)
	if at == nil {
		return name
	}
	from, to := at[4], at[5]
	return name[:from] + c.keyed(name[from:to]) + name[to:]
}

// rekey gives a folder of an older version its present name and description.
func (c *Cache) rekey(folder string) error {
	if digest, built := strings.CutPrefix(folder, builtPrefix); !built || len(digest) != 2*sha256.Size {
		return nil
	}
	name := builtPrefix + c.keyed(folder)
	from, to := filepath.Join(c.cfg.Dir, folder), filepath.Join(c.cfg.Dir, name)
	var img Image
	text, err := os.ReadFile(filepath.Join(from, infoFile))
	if err != nil || json.Unmarshal(text, &img) != nil { // such an entry is never resumed
		return os.RemoveAll(from)
	}
	img.Source = c.storedName(img.Source)
	if text, err = json.Marshal(img); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(from, infoFile), text, 0o600); err != nil {
		return err
	}
	if err := os.RemoveAll(to); err != nil { // from before a downgrade
		return err
	}
	return os.Rename(from, to)
}

// rekeyAll renames all such folders. One that cannot be renamed only takes room until it is evicted.
func (c *Cache) rekeyAll() {
	folders, _ := os.ReadDir(c.cfg.Dir) // load reports the error
	for _, f := range folders {
		if !f.IsDir() || !keyPattern.MatchString(f.Name()) {
			continue
		}
		if err := c.rekey(f.Name()); err != nil {
			c.cfg.Logger.Warn("a cached file of an older version cannot be renamed, and is fetched again", "error", errors.Unwrap(err)) // without the path
		}
	}
}
