// The build uses -trimpath, so that Go's build cache and the stacks in the output do not depend on
// where the labs are. A program that asks for its own source file gets the real path nevertheless,
// as under go test.

package runtime

// faultlabSourcePath converts a path that starts with the labs' import path to an absolute one.
func faultlabSourcePath(file string) string {
	module := gogetenv("FAULTLAB_MODULE")
	if module == "" || !faultlabHasPrefix(file, module) {
		return file
	}
	return gogetenv("FAULTLAB_SOURCES") + file[len(module):]
}
