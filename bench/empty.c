/* The libraries of coalmine and nothing else: what their start costs is not the program's work. */
int main(void)
{
    return 0;
}
