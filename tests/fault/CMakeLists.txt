replisim_add_test(fault.clock SOURCES test_clock.c LINK replisim_fault LABELS unit)
replisim_add_test(fault.disk SOURCES test_disk.c LINK replisim_fault LABELS unit)
replisim_add_test(fault.hostile SOURCES test_hostile.c LINK replisim_fault LABELS unit)
