replisim_library(replisim_fault FOLDERS . DEPENDS replisim_protocol)
