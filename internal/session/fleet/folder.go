package fleet

// HasScenarioFiles reports whether there is a scenario file in or below the folder. Such a folder names a fleet, even
// if it holds manifests too.
func HasScenarioFiles(folder string) bool {
	r := batch{Config: Config{Folder: folder}}
	members, _ := r.readFiles() // a folder that can't be read has none
	return len(members) > 0
}
