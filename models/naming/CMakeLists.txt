faultline_family()
