apiVersion: v2
name: web
description: The application of the guide for Helm, with a Canary that each environment turns on
version: 1.0.0
