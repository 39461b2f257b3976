// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package userfiles

import "slices"

// Comparison is the file of one setting on the conductors that run, as the API shows it.
type Comparison struct {
	Setting string   `json:"setting"`
	Differs bool     `json:"differs"`
	Copies  []Copy   `json:"copies"`  // that of the answering conductor is the first
	Unknown []string `json:"unknown"` // conductors that are away, or have not reported such a file
}

// Copy is the file of one conductor.
type Copy struct {
	Conductor string `json:"conductor"`
	Path      string `json:"path"`    // "" = the setting is not set there
	Entries   int    `json:"entries"` // 0 = the file cannot be used
	Variant   int    `json:"variant"` // counts from 1; copies with the same content have the same number
}

// Compare compares each file of this conductor with those of the others.
func (r *Registry) Compare() []Comparison {
	others := r.others()
	all := []Comparison{}
	for _, file := range r.Files() {
		all = append(all, r.compare(file, others))
	}
	return all
}

func (r *Registry) compare(file File, others []witness) Comparison {
	own := summarize(file, r.Keys())
	variants := []summary{own}
	c := Comparison{Setting: file.Setting, Copies: []Copy{own.copyAt(r.Self(), 0)}, Unknown: []string{}}
	for _, other := range others {
		theirs := other.report.Files[file.Setting]
		_, known := own.equals(theirs)
		if !other.Present || !known {
			c.Unknown = append(c.Unknown, other.Name)
			continue
		}

		variant := slices.IndexFunc(variants, func(s summary) bool {
			equal, _ := s.equals(theirs)
			return equal
		})
		if variant < 0 {
			variant = len(variants)
			variants = append(variants, theirs)
		}
		c.Copies = append(c.Copies, theirs.copyAt(other.Name, variant))
	}

	c.Differs = len(variants) > 1
	return c
}

func (s summary) copyAt(conductor string, variantIndex int) Copy {
	return Copy{Conductor: conductor, Path: s.Path, Entries: s.Entries, Variant: variantIndex + 1}
}
