"""`./dev bench peers`: objects and volumes beside whatever else of their kind is installed."""
