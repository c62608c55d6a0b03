// The entry point stands alone, so that unit tests can link the rest of the command line.
namespace faultline {
int run_program(int argc, char** argv);
}

int main(int argc, char** argv) { return faultline::run_program(argc, argv); }
